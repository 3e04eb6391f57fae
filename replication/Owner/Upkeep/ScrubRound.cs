using System.Buffers.Binary;
using System.Text;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>How far scrub has come on one node. It is a row, so that the next owner continues there.</summary>
/// <param name="Incarnation">Of the node's copy. The rest says nothing about another one.</param>
/// <param name="Next">The node's position; the default value between two rounds.</param>
/// <param name="Bytes">Read since <paramref name="Began"/>.</param>
/// <param name="Ended">The end of the last complete round.</param>
internal sealed record ScrubRound(ulong Incarnation, SliceId Next, long Bytes, DateTimeOffset Began, DateTimeOffset? Ended)
{
    private const int RowBytes = 48;

    public static byte[] KeyOf(string node) => [.. StoreKeys.ScrubRound, .. Encoding.UTF8.GetBytes(node)];

    public static Dictionary<string, ScrubRound> ReadAll(IRowReader rows)
    {
        var all = new Dictionary<string, ScrubRound>();
        using var cursor = rows.OpenCursor();
        for (var more = cursor.Seek(StoreKeys.ScrubRound); more && cursor.Key.StartsWith(StoreKeys.ScrubRound); more = cursor.MoveNext())
            all.Add(Encoding.UTF8.GetString(cursor.Key[StoreKeys.ScrubRound.Length..]), Read(cursor.Value));
        return all;
    }

    public byte[] ToRow()
    {
        var row = new byte[RowBytes];
        BinaryPrimitives.WriteUInt64LittleEndian(row, Incarnation);
        SystemRows.WriteSliceId(Next, row.AsSpan(8));
        BinaryPrimitives.WriteInt64LittleEndian(row.AsSpan(24), Bytes);
        BinaryPrimitives.WriteInt64LittleEndian(row.AsSpan(32), Began.ToUnixTimeSeconds());
        BinaryPrimitives.WriteInt64LittleEndian(row.AsSpan(40), Ended?.ToUnixTimeSeconds() ?? 0);
        return row;
    }

    private static ScrubRound Read(ReadOnlySpan<byte> row) => new(
        BinaryPrimitives.ReadUInt64LittleEndian(row),
        SystemRows.ReadSliceId(row[8..]),
        BinaryPrimitives.ReadInt64LittleEndian(row[24..]),
        DateTimeOffset.FromUnixTimeSeconds(BinaryPrimitives.ReadInt64LittleEndian(row[32..])),
        BinaryPrimitives.ReadInt64LittleEndian(row[40..]) is not 0 and var ended ? DateTimeOffset.FromUnixTimeSeconds(ended) : null);
}
