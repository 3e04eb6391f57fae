using Gateway.Protocol.DceRpc;

namespace Gateway.Protocol.Dssetup;

/// <summary>The Directory Services Setup protocol, MS-DSSP: whether a machine belongs to a domain.</summary>
public static class DssetupProtocol
{
    /// <summary>DsRolerGetPrimaryDomainInformation, the only operation.</summary>
    public const ushort GetPrimaryDomainInformation = 0;

    private const ushort StandaloneServer = 2;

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

    /// <summary>Writes the reply of a server that is in a workgroup, and whose role is not being changed.</summary>
    public static void WriteStandalone(NdrWriter writer, ushort level, string workgroup)
    {
        var isKnown = Enum.IsDefined((Level)level);
        writer.WritePointer(isKnown);
        if (isKnown)
        {
            writer.WriteUInt16(level);
            writer.Align(sizeof(uint));
            WriteInformation(writer, (Level)level, workgroup);
        }

        writer.WriteUInt32((uint)(isKnown ? Win32Error.Success : Win32Error.InvalidParameter));
    }

    private static void WriteInformation(NdrWriter writer, Level level, string workgroup)
    {
        if (level != Level.Basic)
        {
            if (level == Level.UpgradeStatus) writer.WriteUInt32(0);
            writer.WriteUInt16(0);
            return;
        }

        // MS-DSSP 2.2.1: role, flags, flat name, DNS name, forest, GUID.
        writer.WriteUInt16(StandaloneServer);
        writer.WriteUInt32(0);
        writer.WritePointer();
        writer.WritePointer(false);
        writer.WritePointer(false);
        writer.WriteGuid(Guid.Empty);
        writer.WriteString(workgroup);
    }
}
