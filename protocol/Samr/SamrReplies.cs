using Gateway.Protocol.DceRpc;
using Gateway.Protocol.Lsarpc;

namespace Gateway.Protocol.Samr;

/// <summary>Writes the results of the operations that return lists. The status follows each.</summary>
public static class SamrReplies
{
    /// <summary>The revision of a server that supports no optional feature, for SamrConnect5 (MS-SAMR 2.2.7.15).</summary>
    public static void WriteRevision(NdrWriter writer)
    {
        // The version, the same as the discriminant of the union, the revision, the features.
        foreach (var value in (ReadOnlySpan<uint>)[1, 1, 3, 0]) writer.WriteUInt32(value);
    }

    /// <summary>A pointer to an RPC_SID; null for none.</summary>
    public static void WriteSid(NdrWriter writer, byte[]? sid)
    {
        writer.WritePointer(sid is not null);
        if (sid is not null) ReferencedDomains.WriteSid(writer, sid);
    }

    /// <summary>A pointer to a SAMPR_SR_SECURITY_DESCRIPTOR.</summary>
    public static void WriteDescriptor(NdrWriter writer, byte[] descriptor)
    {
        writer.WritePointer();
        WriteArrayHead(writer, descriptor.Length);
        writer.WriteBytes(descriptor);
    }

    /// <summary>The context, a pointer to a SAMPR_ENUMERATION_BUFFER, and the count.</summary>
    public static void WriteEnumeration(NdrWriter writer, uint next, IReadOnlyList<SamrEntry> entries)
    {
        writer.WriteUInt32(next);
        writer.WritePointer();
        WriteArrayHead(writer, entries.Count);
        var fields = new SamrFields(writer);
        foreach (var entry in entries) fields.Numbers(entry.RelativeId).Texts(entry.Name);
        fields.End();
        writer.WriteUInt32((uint)entries.Count);
    }

    /// <summary>The bytes of all entries and of these, and a SAMPR_DISPLAY_INFO_BUFFER.</summary>
    /// <param name="first">How many entries of the list come before these.</param>
    public static void WriteDisplay(NdrWriter writer, DisplayClass kind, int totalBytes, uint first, IReadOnlyList<SamrEntry> entries)
    {
        writer.WriteUInt32((uint)totalBytes);
        writer.WriteUInt32((uint)entries.Sum(BytesOf));
        writer.WriteUInt16((ushort)kind);
        WriteArrayHead(writer, entries.Count);
        var fields = new SamrFields(writer);
        foreach (var entry in entries)
        {
            fields.Numbers(++first, entry.RelativeId, kind == DisplayClass.Group ? SamrProtocol.GroupAttributes : entry.Flags);
            fields.Texts(entry.Name, "");
            if (kind == DisplayClass.User) fields.Texts("");
        }

        fields.End();
    }

    /// <summary>About what an entry takes in a reply. A client's limit is only a preference (MS-SAMR 3.1.5.2.2).</summary>
    public static int BytesOf(SamrEntry entry) => 32 + (entry.Name.Length * sizeof(char));

    /// <summary>SAMPR_ULONG_ARRAY.</summary>
    public static void WriteNumbers(NdrWriter writer, IReadOnlyList<uint> numbers)
    {
        WriteArrayHead(writer, numbers.Count);
        foreach (var number in numbers) writer.WriteUInt32(number);
    }

    /// <summary>SAMPR_RETURNED_USTRING_ARRAY.</summary>
    public static void WriteNames(NdrWriter writer, IReadOnlyList<string> names)
    {
        WriteArrayHead(writer, names.Count);
        new SamrFields(writer).Texts([.. names]).End();
    }

    /// <summary>SAMPR_PSID_ARRAY_OUT.</summary>
    public static void WriteSids(NdrWriter writer, IReadOnlyList<byte[]> sids)
    {
        WriteArrayHead(writer, sids.Count);
        for (var index = 0; index < sids.Count; index++) writer.WritePointer();
        foreach (var sid in sids) ReferencedDomains.WriteSid(writer, sid);
    }

    /// <summary>A pointer to a SAMPR_GET_GROUPS_BUFFER.</summary>
    public static void WriteGroups(NdrWriter writer, IReadOnlyList<uint> groups)
    {
        writer.WritePointer();
        WriteArrayHead(writer, groups.Count);
        foreach (var group in groups)
        {
            writer.WriteUInt32(group);
            writer.WriteUInt32(SamrProtocol.GroupAttributes);
        }
    }

    /// <summary>A pointer to a SAMPR_GET_MEMBERS_BUFFER.</summary>
    public static void WriteMembers(NdrWriter writer, IReadOnlyList<uint> members)
    {
        writer.WritePointer();
        writer.WriteUInt32((uint)members.Count);
        writer.WritePointer();
        writer.WritePointer();
        writer.WriteUInt32((uint)members.Count);
        foreach (var member in members) writer.WriteUInt32(member);
        writer.WriteUInt32((uint)members.Count);
        for (var index = 0; index < members.Count; index++) writer.WriteUInt32(SamrProtocol.GroupAttributes);
    }

    /// <summary>A count and a pointer, and the size of the array if there is one.</summary>
    private static void WriteArrayHead(NdrWriter writer, int count)
    {
        writer.WriteUInt32((uint)count);
        writer.WritePointer(count > 0);
        if (count > 0) writer.WriteUInt32((uint)count);
    }
}
