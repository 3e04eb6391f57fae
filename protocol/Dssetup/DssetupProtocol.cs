using Gateway.Protocol.DceRpc;

namespace Gateway.Protocol.Dssetup;

/// <summary>The Directory Services Setup protocol, MS-DSSP: whether a machine belongs to a domain.</summary>
public static class DssetupProtocol
{
    /// <summary>DsRolerGetPrimaryDomainInformation, the only operation.</summary>
    public const ushort GetPrimaryDomainInformation = 0;

    private const ushort StandaloneServer = 2;
    private const ushort MemberServer = 3;

    /// <summary>DSROLE_PRIMARY_DOMAIN_INFO_LEVEL.</summary>
    private enum Level : ushort
    {
        Basic = 1,
        UpgradeStatus = 2,
        OperationState = 3,
    }

    public static DceSyntax Syntax { get; } = new(new Guid("3919286a-b10c-11d0-9ba8-00c04fd92ef5"), 0, 0);

    public static bool TryParseRequest(ReadOnlySpan<byte> stub, out ushort level)
    {
        var reader = new NdrReader(stub);
        level = reader.ReadUInt16();
        return reader.Intact;
    }

    /// <summary>Writes the reply of a server whose role is not being changed.</summary>
    /// <param name="dnsName">That of its domain, which is also given as the forest. Null in a workgroup.</param>
    public static void WriteReply(NdrWriter writer, ushort level, string flatName, string? dnsName)
    {
        var isKnown = Enum.IsDefined((Level)level);
        writer.WritePointer(isKnown);
        if (isKnown)
        {
            writer.WriteUInt16(level);
            writer.Align(sizeof(uint));
            WriteInformation(writer, (Level)level, flatName, dnsName);
        }

        writer.WriteUInt32((uint)(isKnown ? Win32Error.Success : Win32Error.InvalidParameter));
    }

    private static void WriteInformation(NdrWriter writer, Level level, string flatName, string? dnsName)
    {
        if (level != Level.Basic)
        {
            if (level == Level.UpgradeStatus) writer.WriteUInt32(0);
            writer.WriteUInt16(0);
            return;
        }

        // MS-DSSP 2.2.1: role, flags, flat name, DNS name, forest, GUID.
        writer.WriteUInt16(dnsName is null ? StandaloneServer : MemberServer);
        writer.WriteUInt32(0);
        writer.WritePointer();
        writer.WritePointer(dnsName is not null);
        writer.WritePointer(dnsName is not null);
        writer.WriteGuid(Guid.Empty);
        writer.WriteString(flatName);
        if (dnsName is null) return;

        writer.WriteString(dnsName);
        writer.WriteString(dnsName);
    }
}
