using Gateway.Replication.Checksums;
using Gateway.Replication.Slices;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Owner.Replicas;

/// <summary>
/// Checksums of the blocks of slices. Nodes send them, and they are checked against the checksum of the whole slice. So a
/// partial read is checked end to end, like a read of the whole slice.
/// </summary>
/// <remarks>Any thread. Holds at most <see cref="SlicesMax"/> slices; the oldest are dropped first.</remarks>
internal sealed class BlockChecksums
{
    public const int SlicesMax = 16384;

    private readonly Lock _gate = new();
    private readonly Dictionary<SliceId, uint[]> _known = [];
    private readonly Queue<SliceId> _order = new();

    public uint[]? Find(SliceId slice)
    {
        lock (_gate) return _known.GetValueOrDefault(slice);
    }

    /// <summary>Keeps the block checksums if they combine to the checksum of the slice. False if they do not.</summary>
    public bool TryAdd(SliceRef slice, ReadOnlySpan<uint> blocks)
    {
        var count = (slice.Length + SliceLimits.BlockBytes - 1) / SliceLimits.BlockBytes;
        if (blocks.Length != count
            || Crc32CSum.JoinBlocks(blocks, SliceLimits.BlockBytes, slice.Length) != slice.Crc32C)
        {
            return false;
        }

        lock (_gate)
        {
            if (!_known.TryAdd(slice.Id, blocks.ToArray())) return true;
            _order.Enqueue(slice.Id);
            if (_order.Count > SlicesMax) _known.Remove(_order.Dequeue());
        }

        return true;
    }

    /// <summary>Checks a node's reply and the bytes that came with it.</summary>
    /// <param name="blocks">The known block checksums; null to take them from the reply.</param>
    /// <param name="length">Number of requested bytes.</param>
    public Found Judge(in ReadSliceReply reply, SliceRef slice, CachedRun run, uint[]? blocks, int length)
    {
        var whole = run.Start == 0 && length == slice.Length;
        switch (reply.Outcome)
        {
            case NodeOutcome.Ok when run.Length != length:
                return Found.Damaged;
            case NodeOutcome.Ok when whole:
                return Crc32C.Compute(run.Bytes.Span) == slice.Crc32C ? Found.Good : Found.Damaged;
            case NodeOutcome.Ok:
                if (blocks is null && !TryAdd(slice, reply.BlockCrcs.Span)) return Found.Damaged;
                blocks ??= reply.BlockCrcs.ToArray();
                return Match(blocks, run.Start, run.Bytes.Span) ? Found.Good : Found.Damaged;
            case NodeOutcome.Damaged:
                return Found.Damaged;
            case NodeOutcome.Absent or NodeOutcome.UnknownVolume:
                return Found.Absent;
            default:
                return Found.Nothing;
        }
    }

    /// <summary>Compares bytes with the checksums of their blocks. The first byte must be the first of a block.</summary>
    public static bool Match(ReadOnlySpan<uint> blocks, int offset, ReadOnlySpan<byte> bytes)
    {
        for (var at = 0; at < bytes.Length; at += SliceLimits.BlockBytes)
        {
            var block = bytes.Slice(at, Math.Min(SliceLimits.BlockBytes, bytes.Length - at));
            if (Crc32C.Compute(block) != blocks[(offset + at) / SliceLimits.BlockBytes]) return false;
        }

        return true;
    }
}

/// <summary>The result of reading a copy from a node.</summary>
internal enum Found
{
    Good,

    /// <summary>The node has a copy that does not match.</summary>
    Damaged,

    Absent,

    /// <summary>No answer, or one that says nothing about the copy.</summary>
    Nothing,
}
