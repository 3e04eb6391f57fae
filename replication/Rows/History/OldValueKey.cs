using System.Buffers.Binary;

namespace Gateway.Replication.Rows.History;

/// <summary>
/// The key of an old value: what a row was before its first change in a moment. An empty old value says that the row did not exist.
/// <code>
/// key of the row | 00 | number of the moment (4), big-endian
/// </code>
/// So the old values of a row are neighbours, in order of time. For that, no key of a row with history may be the beginning of another one
/// that goes on with a zero byte.
/// </summary>
internal static class OldValueKey
{
    public const int BytesMax = RowLimits.OldKeyBytesMax;

    private const int TailBytes = 5;

    /// <summary>Writes the key and returns its length.</summary>
    public static int Write(ReadOnlySpan<byte> row, uint moment, Span<byte> key)
    {
        row.CopyTo(key);
        key[row.Length] = 0;
        BinaryPrimitives.WriteUInt32BigEndian(key[(row.Length + 1)..], moment);
        return row.Length + TailBytes;
    }

    public static ReadOnlySpan<byte> RowOf(ReadOnlySpan<byte> key) => key[..^TailBytes];

    public static uint MomentOf(ReadOnlySpan<byte> key) => BinaryPrimitives.ReadUInt32BigEndian(key[^4..]);

    public static bool IsOf(ReadOnlySpan<byte> key, ReadOnlySpan<byte> row) =>
        key.Length == row.Length + TailBytes && key.StartsWith(row);
}
