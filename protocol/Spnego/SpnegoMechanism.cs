namespace Gateway.Protocol.Spnego;

/// <summary>The mechanisms that SPNEGO can choose here.</summary>
public enum SpnegoMechanism
{
    Unknown,
    Ntlm,
    Kerberos,

    /// <summary>Kerberos by the truncated identifier that Windows puts first. The response must repeat it (MS-SPNG 3.2.5).</summary>
    MicrosoftKerberos,
}
