using Gateway.Protocol.Wire;

namespace Gateway.Protocol.NfsAcl;

/// <summary>aclent: the user or group that it applies to, by id, and the rights that it grants.</summary>
/// <remarks><code>type | id | perm</code></remarks>
public readonly record struct NfsAclEntry(uint Type, uint Id, uint Permissions)
{
    private const int Bytes = 3 * sizeof(uint);

    /// <summary>
    /// Reads a count and the entries, which are present only if they were requested. Reads as many as the message has: too many should get
    /// the server's own error, not GARBAGE_ARGS.
    /// </summary>
    internal static NfsAclEntry[] ReadList(ref XdrReader reader, bool isThere)
    {
        var announced = reader.ReadUInt32();
        var count = reader.ReadUInt32();
        if (count > reader.BytesLeft / Bytes || count != (isThere ? announced : 0)) reader.Fail();
        if (!reader.Intact || count == 0) return [];

        var entries = new NfsAclEntry[count];
        for (var i = 0; i < entries.Length; i++) entries[i] = new(reader.ReadUInt32(), reader.ReadUInt32(), reader.ReadUInt32());
        return entries;
    }

    internal static void WriteList(XdrWriter writer, ReadOnlySpan<NfsAclEntry> entries, bool isThere)
    {
        writer.WriteUInt32((uint)entries.Length);
        writer.WriteUInt32(isThere ? (uint)entries.Length : 0);
        if (!isThere) return;

        foreach (var entry in entries)
        {
            writer.WriteUInt32(entry.Type);
            writer.WriteUInt32(entry.Id);
            writer.WriteUInt32(entry.Permissions);
        }
    }
}
