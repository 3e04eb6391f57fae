using System.Buffers;
using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Numerics;
using Gateway.Replication.Checksums;
using Gateway.Replication.Coding;
using Gateway.Replication.Slices;

namespace Gateway.Replication.Trays;

/// <summary>
/// Cuts a slice into pieces, and computes lost ones. Data piece j is the j-th k-th of the slice, filled up with zeros. Every piece ends
/// with four bytes that give it a checksum which follows from that of the slice. So pieces need no rows, and are still checked end to end.
/// </summary>
internal static class Pieces
{
    public const int TrailerBytes = sizeof(uint);

    private const int MatricesMax = 4096;

    /// <summary>By the numbers of the present columns and of the wanted one, four bits each.</summary>
    private static readonly ConcurrentDictionary<ulong, CodingMatrix> Matrices = new();

    /// <summary>The length of each piece, without its trailer.</summary>
    public static int DataBytes(SliceRef slice, int dataColumns) => (slice.Length + dataColumns - 1) / dataColumns;

    public static uint ChecksumOf(SliceRef slice, int dataColumns, int column) =>
        ~BitOperations.Crc32C(0u, TagOf(slice, dataColumns, column));

    /// <summary>Writes a piece with its trailer.</summary>
    /// <param name="content">The whole slice.</param>
    /// <exception cref="InvariantException">A parity piece does not give the content back.</exception>
    public static void Cut(SliceRef slice, ReadOnlyMemory<byte> content, int dataColumns, int column, Memory<byte> piece)
    {
        var data = piece[..^TrailerBytes];
        if (column < dataColumns) CopyColumn(content.Span, column, data.Span);
        else CutParity(content, dataColumns, column, data);

        // The CRC's register is ~CRC here. These bytes cancel it, so the result depends only on the tag.
        BinaryPrimitives.WriteUInt32LittleEndian(piece.Span[data.Length..], ~Crc32C.Compute(data.Span) ^ TagOf(slice, dataColumns, column));
    }

    /// <summary>Computes a range of one column from the same range of k others.</summary>
    public static void Compute(ReadOnlySpan<int> columns, ReadOnlySpan<ReadOnlyMemory<byte>> ranges, int wanted, Memory<byte> result)
    {
        var key = (ulong)columns.Length;
        foreach (var column in columns) key = key << 4 | (uint)column;
        key = key << 4 | (uint)wanted;
        if (!Matrices.TryGetValue(key, out var matrix))
        {
            if (Matrices.Count >= MatricesMax) Matrices.Clear();

            // A column does not depend on how many parity columns there are.
            var parityColumns = Math.Min(ReedSolomon.ParityColumnsMax, ReedSolomon.ColumnsMax - columns.Length);
            Matrices[key] = matrix = new ReedSolomon(columns.Length, parityColumns).CreateDecoder(columns.ToArray(), [wanted]);
        }

        matrix.Apply(ranges, [result]);
    }

    private static uint TagOf(SliceRef slice, int dataColumns, int column) => slice.Crc32C ^ (uint)(dataColumns << 8 | column);

    private static void CopyColumn(ReadOnlySpan<byte> content, int column, Span<byte> data)
    {
        var rest = content[Math.Min(content.Length, column * data.Length)..];
        var part = rest[..Math.Min(rest.Length, data.Length)];
        part.CopyTo(data);
        data[part.Length..].Clear();
    }

    private static void CutParity(ReadOnlyMemory<byte> content, int dataColumns, int column, Memory<byte> parity)
    {
        var length = parity.Length;
        var whole = content.Length / length;
        var scratch = ArrayPool<byte>.Shared.Rent((dataColumns - whole + 1) * length);
        var columns = new int[dataColumns];
        var ranges = new ReadOnlyMemory<byte>[dataColumns];
        for (var at = 0; at < dataColumns; at++)
        {
            columns[at] = at;
            if (at >= whole) CopyColumn(content.Span, at, scratch.AsSpan((at - whole + 1) * length, length));
            ranges[at] = at < whole ? content.Slice(at * length, length) : scratch.AsMemory((at - whole + 1) * length, length);
        }

        Compute(columns, ranges, column, parity);

        // The copies will be dropped, and no checksum would show a wrong parity before it is needed.
        (columns[0], ranges[0]) = (column, parity);
        Compute(columns, ranges, 0, scratch.AsMemory(0, length));
        Invariant.Holds(scratch.AsSpan(0, length).SequenceEqual(content.Span[..length]), "A parity piece gives the content back.");
        ArrayPool<byte>.Shared.Return(scratch);
    }
}
