namespace Gateway.Identity.Kerberos;

/// <summary>A KDC has refused a request, or the library its reply.</summary>
/// <param name="error">The error code of RFC 4120 7.5.9, if it is one.</param>
internal sealed class KerberosException(long error, string message) : Exception(message)
{
    public const int UnknownClient = 6;
    public const int UnknownServer = 7;
    public const int NoCommonKeyType = 14;
    public const int Revoked = 18;
    public const int WrongKey = 24;
    public const int Unavailable = 29;
    public const int BadIntegrity = 31;
    public const int Skew = 37;

    /// <summary>KRB5_KDCREP_SKEW: the library has noticed it.</summary>
    public const int ReplySkew = 148;

    public long Error => error;

    public bool IsSkew => error is Skew or ReplySkew;
}
