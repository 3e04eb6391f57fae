using Gateway.Protocol.DceRpc;

namespace Gateway.Protocol.Lsarpc;

/// <summary>LSAPR_POLICY_INFORMATION, MS-LSAD 2.2.4.2: the policy of a server that is no domain controller.</summary>
/// <param name="Name">Of the machine, of its domain or of its workgroup.</param>
/// <param name="Sid">Binary; null for a workgroup, which has none.</param>
/// <param name="DnsName">That of its domain, which is also given as the forest. Empty in a workgroup.</param>
public readonly record struct PolicyInformation(PolicyInformationClass Class, string Name, byte[]? Sid, string DnsName = "")
{
    /// <summary>PolicyServerRolePrimary: this machine is the authority for its own accounts.</summary>
    private const ushort PrimaryRole = 3;

    public static bool IsKnown(ushort level) =>
        (PolicyInformationClass)level is PolicyInformationClass.PrimaryDomain or PolicyInformationClass.AccountDomain
            or PolicyInformationClass.ServerRole or PolicyInformationClass.DnsDomain;

    public static bool TryParseRequest(ReadOnlySpan<byte> stub, out PolicyHandle policy, out ushort level)
    {
        var reader = new NdrReader(stub);
        policy = PolicyHandle.Read(ref reader);
        level = reader.ReadUInt16();
        return reader.Intact;
    }

    /// <summary>Writes the pointer to the union, and the union.</summary>
    public void Write(NdrWriter writer)
    {
        writer.WritePointer();
        writer.WriteUInt16((ushort)Class);
        if (Class == PolicyInformationClass.ServerRole)
        {
            writer.WriteUInt16(PrimaryRole);
            return;
        }

        writer.WriteCountedStringHead(Name);
        var isDns = Class == PolicyInformationClass.DnsDomain;
        if (isDns)
        {
            writer.WriteCountedStringHead(DnsName);
            writer.WriteCountedStringHead(DnsName);
            writer.WriteGuid(Guid.Empty);
        }

        writer.WritePointer(Sid is not null);
        writer.WriteCountedString(Name);
        if (isDns)
        {
            writer.WriteCountedString(DnsName);
            writer.WriteCountedString(DnsName);
        }

        if (Sid is not null) ReferencedDomains.WriteSid(writer, Sid);
    }
}
