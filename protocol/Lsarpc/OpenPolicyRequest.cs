using Gateway.Protocol.DceRpc;

namespace Gateway.Protocol.Lsarpc;

/// <summary>LsarOpenPolicy and LsarOpenPolicy2, MS-LSAD 3.1.4.4.1 and 3.1.4.4.2.</summary>
public readonly record struct OpenPolicyRequest(uint DesiredAccess)
{
    private const int SystemNameLengthMax = 1024;

    /// <param name="named">True if the server's name is a string, not the single character of the older call.</param>
    public static bool TryParse(ReadOnlySpan<byte> stub, bool named, out OpenPolicyRequest request)
    {
        var reader = new NdrReader(stub);
        if (named) reader.ReadUniqueString(SystemNameLengthMax);
        else if (reader.ReadPointer()) reader.ReadUInt16();

        ReadObjectAttributes(ref reader);
        request = new OpenPolicyRequest(reader.ReadUInt32());
        return reader.Intact;
    }

    /// <summary>
    /// LSAPR_OBJECT_ATTRIBUTES, MS-LSAD 2.2.2.4: skipped. Clients send only the quality of service. Other parts have no known length, and
    /// are refused.
    /// </summary>
    private static void ReadObjectAttributes(scoped ref NdrReader reader)
    {
        reader.ReadUInt32();
        if (reader.ReadPointer() || reader.ReadPointer()) reader.Fail();
        reader.ReadUInt32();
        if (reader.ReadPointer()) reader.Fail();
        if (!reader.ReadPointer()) return;

        reader.ReadUInt32();
        reader.ReadUInt16();
        reader.ReadByte();
        reader.ReadByte();
    }
}
