using System.Buffers.Binary;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Tables;

/// <summary>A row whose value is <c>0x01 | the numbers of inodes, LE</c>.</summary>
internal static class InodeListRow
{
    private const byte Version = 1;

    public static List<ulong>? Find(IRowReader rows, ReadOnlySpan<byte> key)
    {
        if (!rows.TryGet(key, out var row)) return null;
        if (row.Length % sizeof(ulong) != 1 || row[0] != Version) throw new InvalidDataException("A list of inodes is malformed.");

        var listed = new List<ulong>();
        for (row = row[1..]; !row.IsEmpty; row = row[sizeof(ulong)..]) listed.Add(BinaryPrimitives.ReadUInt64LittleEndian(row));
        return listed;
    }

    public static void Put(MutationContext rows, ReadOnlySpan<byte> key, IReadOnlyList<ulong> numbers)
    {
        var row = new byte[1 + numbers.Count * sizeof(ulong)];
        row[0] = Version;
        foreach (var (at, one) in numbers.Index()) BinaryPrimitives.WriteUInt64LittleEndian(row.AsSpan(1 + at * sizeof(ulong)), one);
        rows.Put(key, row);
    }
}
