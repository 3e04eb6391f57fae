namespace Gateway.Protocol.Spnego;

/// <summary>Object identifiers in DER, without tag and length.</summary>
public static class SpnegoMechanisms
{
    /// <summary>SPNEGO itself, 1.3.6.1.5.5.2 (RFC 4178).</summary>
    public static ReadOnlySpan<byte> Spnego => [0x2B, 0x06, 0x01, 0x05, 0x05, 0x02];

    /// <summary>NTLM, 1.3.6.1.4.1.311.2.2.10 (MS-SPNG 1.9).</summary>
    public static ReadOnlySpan<byte> Ntlm => [0x2B, 0x06, 0x01, 0x04, 0x01, 0x82, 0x37, 0x02, 0x02, 0x0A];

    /// <summary>Kerberos, 1.2.840.113554.1.2.2 (RFC 1964).</summary>
    public static ReadOnlySpan<byte> Kerberos => [0x2A, 0x86, 0x48, 0x86, 0xF7, 0x12, 0x01, 0x02, 0x02];

    /// <summary>1.2.840.48018.1.2.2.</summary>
    private static ReadOnlySpan<byte> MicrosoftKerberos => [0x2A, 0x86, 0x48, 0x82, 0xF7, 0x12, 0x01, 0x02, 0x02];

    internal static SpnegoMechanism Find(ReadOnlySpan<byte> identifier) => identifier.SequenceEqual(Ntlm) ? SpnegoMechanism.Ntlm
        : identifier.SequenceEqual(Kerberos) ? SpnegoMechanism.Kerberos
        : identifier.SequenceEqual(MicrosoftKerberos) ? SpnegoMechanism.MicrosoftKerberos
        : SpnegoMechanism.Unknown;

    internal static ReadOnlySpan<byte> IdentifierOf(SpnegoMechanism mechanism) => mechanism switch
    {
        SpnegoMechanism.Ntlm => Ntlm,
        SpnegoMechanism.Kerberos => Kerberos,
        SpnegoMechanism.MicrosoftKerberos => MicrosoftKerberos,
        _ => throw new ArgumentOutOfRangeException(nameof(mechanism)),
    };
}
