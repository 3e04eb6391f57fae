using System.Buffers;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Data;

/// <summary>
/// Reads ranges of slices into one buffer. Slices are read and checked in whole blocks, and in a file that was overwritten many small
/// ranges share one. So ranges of a slice that are less than a block apart are read together.
/// </summary>
internal static class SlicePieces
{
    private const int ReadsAtOnce = 16;

    /// <summary>Each such read takes a buffer of its own.</summary>
    private const int JoinedBytesMax = 128 << 10;

    /// <summary>Returns the first failure, and its slice.</summary>
    /// <param name="pieces">They are sorted here.</param>
    public static async ValueTask<(StoreOutcome Outcome, SliceId? Unreadable)> ReadAsync(
        IVolumeStore store, List<SlicePiece> pieces, Memory<byte> destination, CancellationToken cancellation)
    {
        pieces.Sort(static (one, other) => (one.Slice.Id, one.SliceOffset).CompareTo((other.Slice.Id, other.SliceOffset)));
        foreach (var reads in Join(pieces).Chunk(ReadsAtOnce))
        {
            var outcomes = await Task.WhenAll(reads.Select(read => ReadJoinedAsync(store, read, destination, cancellation)));
            var failed = Array.FindIndex(outcomes, outcome => outcome != StoreOutcome.Ok);
            if (failed >= 0) return (outcomes[failed], reads[failed][0].Slice.Id);
        }

        return (StoreOutcome.Ok, null);
    }

    // Pieces of a clone may overlap. Those are read apart.
    private static IEnumerable<List<SlicePiece>> Join(List<SlicePiece> pieces)
    {
        for (int first = 0, end = 1; end <= pieces.Count; end++)
        {
            var continues = end < pieces.Count && pieces[end].Slice.Id == pieces[first].Slice.Id
                && pieces[end].SliceOffset - pieces[end - 1].SliceEnd is >= 0 and < SliceLimits.BlockBytes
                && pieces[end].SliceEnd - pieces[first].SliceOffset <= JoinedBytesMax;
            if (continues) continue;
            yield return pieces[first..end];
            first = end;
        }
    }

    private static async Task<StoreOutcome> ReadJoinedAsync(
        IVolumeStore store, List<SlicePiece> pieces, Memory<byte> destination, CancellationToken cancellation)
    {
        if (pieces is [var only]) return await only.ReadAsync(store, destination, cancellation);
        var (start, bytes) = (pieces[0].SliceOffset, pieces[^1].SliceEnd - pieces[0].SliceOffset);
        var buffer = ArrayPool<byte>.Shared.Rent(bytes);
        var outcome = await store.ReadSliceAsync(pieces[0].Slice, start, buffer.AsMemory(0, bytes), cancellation);
        if (outcome == StoreOutcome.Ok)
        {
            foreach (var piece in pieces) buffer.AsSpan(piece.SliceOffset - start, piece.Length).CopyTo(destination.Span[piece.At..]);
        }

        ArrayPool<byte>.Shared.Return(buffer);
        return outcome;
    }
}

/// <param name="At">Its place in the buffer.</param>
internal readonly record struct SlicePiece(SliceRef Slice, int SliceOffset, int At, int Length)
{
    public int SliceEnd => SliceOffset + Length;

    public ValueTask<StoreOutcome> ReadAsync(IVolumeStore store, Memory<byte> destination, CancellationToken cancellation) =>
        store.ReadSliceAsync(Slice, SliceOffset, destination.Slice(At, Length), cancellation);
}
