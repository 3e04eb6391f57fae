using System.Security.Cryptography;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Data;

/// <summary>The content of a file, or the target of a link, as it was committed at one moment.</summary>
public sealed class CommittedContent
{
    /// <summary>Hashing holes takes time too. A file with more is not hashed.</summary>
    private const long HoleBytesMax = 64L << 30;

    private static readonly byte[] Zeros = new byte[1 << 20];

    private readonly List<Piece> _pieces = [];

    private CommittedContent(InodeType type, long size) => (Type, Size) = (type, size);

    public InodeType Type { get; }

    public long Size { get; }

    /// <summary>Null for a directory.</summary>
    internal static CommittedContent? Read(IRowReader rows, ulong number)
    {
        if (!InodeRows.TryGet(rows, number, out var inode) || inode.Type == InodeType.Directory) return null;
        var content = new CommittedContent(inode.Type, inode.Size);
        if (inode.Type == InodeType.SymbolicLink) content.AddTarget(rows, number);
        else content.AddExtents(rows, number);
        return content;
    }

    /// <summary>Null when it has changed since, cannot be read, or is nearly all holes.</summary>
    internal async Task<byte[]?> DigestAsync(IVolumeStore store, CancellationToken cancellation)
    {
        if (Size - _pieces.Sum(piece => (long)piece.Length) > HoleBytesMax) return null;

        using var digest = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var buffer = new byte[SliceLimits.BytesMax];
        var at = 0L;
        foreach (var piece in _pieces)
        {
            AddZeros(digest, piece.Start - at);
            ReadOnlyMemory<byte> bytes = piece.Inline;
            if (piece.Inline is null)
            {
                var part = buffer.AsMemory(0, piece.Length);
                if (await store.ReadSliceAsync(piece.Slice, piece.SliceOffset, part, cancellation) != StoreOutcome.Ok) return null;
                bytes = part;
            }

            digest.AppendData(bytes.Span);
            at = piece.Start + piece.Length;
        }

        AddZeros(digest, Size - at);
        return digest.GetHashAndReset();
    }

    private static void AddZeros(IncrementalHash digest, long count)
    {
        for (; count > 0; count -= Zeros.Length) digest.AppendData(Zeros, 0, (int)Math.Min(count, Zeros.Length));
    }

    private void AddTarget(IRowReader rows, ulong number)
    {
        Span<byte> key = stackalloc byte[RowKeys.OneNumberBytes];
        if (rows.TryGet(RowKeys.One(key, RowKeys.TargetPrefix, number), out var target))
            _pieces.Add(new Piece(0, target.Length, target.ToArray(), default, 0));
    }

    // Extents beyond the size are waiting to be freed.
    private void AddExtents(IRowReader rows, ulong number)
    {
        Span<byte> key = stackalloc byte[RowKeys.TwoNumbersBytes];
        using var cursor = rows.OpenCursor();
        for (var more = cursor.Seek(RowKeys.Extent(key, number, 0)); more; more = cursor.MoveNext())
        {
            if (!RowKeys.HasPrefix(cursor.Key, RowKeys.ExtentPrefix, number)) return;

            var extent = Extent.Read((long)RowKeys.SecondNumber(cursor.Key), cursor.Value);
            var length = (int)Math.Min(extent.Length, Size - extent.Start);
            if (length <= 0) return;
            var inline = extent.IsInline ? cursor.Value.Slice(Extent.InlineHeadBytes, length).ToArray() : null;
            _pieces.Add(new Piece(extent.Start, length, inline, extent.Slice, extent.SliceOffset));
        }
    }

    private readonly record struct Piece(long Start, int Length, byte[]? Inline, SliceRef Slice, int SliceOffset);
}
