using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Slices;
using Gateway.Replication.Trays;

namespace Gateway.Replication.Owner.Replicas;

/// <summary>
/// One attempt to read a range of a coded slice. Each part comes from the node of its data piece. If that fails or is slow, the part is
/// computed from the same range of k other pieces.
/// </summary>
/// <param name="except">A node that is not asked.</param>
internal sealed class PieceFetch(
    NodeReads reads, OwedSlices owed, SliceNodes nodes, SliceRef slice, NodePeer? except, CancellationToken cancellation)
{
    private readonly int _dataBytes = Pieces.DataBytes(slice, nodes.DataColumns);

    /// <summary>A piece that is read for its own part serves the computation of another too.</summary>
    private readonly Dictionary<(NodePeer Peer, int Start, int End), Task<(Found Found, CachedRun? Run)>> _asked = [];

    /// <summary>The caller must release the run. Certain means that the nodes have answered, and too few have intact pieces.</summary>
    public async Task<(CachedRun? Run, bool Certain)> RunAsync(int start, int length)
    {
        var buffer = new RentedBuffer(length);
        var isRead = false;
        try
        {
            var parts = new List<Task<Found>>();
            for (var at = start; at < start + length;)
            {
                var count = Math.Min(_dataBytes - at % _dataBytes, start + length - at);
                parts.Add(ReadPartAsync(at / _dataBytes, at % _dataBytes, buffer.Bytes.Slice(at - start, count)));
                at += count;
            }

            var found = await Task.WhenAll(parts);
            isRead = Array.TrueForAll(found, part => part == Found.Good);
            return isRead ? (new CachedRun(slice.Id, start, buffer.Payload), false) : (null, found.Contains(Found.Damaged));
        }
        finally
        {
            if (!isRead) buffer.PayloadReleased();
            foreach (var attempt in _asked.Values) _ = NodeReads.ReleaseLateAsync(attempt);
        }
    }

    private static bool IsGood(Task<(Found Found, CachedRun? Run)> attempt) =>
        attempt is { IsCompletedSuccessfully: true, Result.Run: not null };

    private static ReadOnlyMemory<byte> BytesOf(Task<(Found Found, CachedRun? Run)> attempt, int offset, int length) =>
        attempt.Result.Run!.Bytes.Slice(offset - attempt.Result.Run.Start, length);

    private async Task<Found> ReadPartAsync(int column, int offset, Memory<byte> destination)
    {
        var own = nodes.PeerOf(column);
        var order = nodes.Peers.Where(peer => peer != except && peer.IsUp)
            .OrderBy(peer => (peer.IsOverdue || owed.Owes(peer, slice.Id), peer != own, nodes.ShardOf(peer).Column)).ToList();
        var attempts = new List<Task<(Found Found, CachedRun? Run)>>();
        for (var slow = 0; ;)
        {
            // Taken first, so that no attempt ends unseen between the decision and the wait.
            var waiting = attempts.FindAll(attempt => !attempt.IsCompleted);
            if (TryFinish(order, attempts, column, offset, destination)) return Found.Good;

            var hopeful = waiting.Count + attempts.Except(waiting).Count(IsGood) - slow;
            if (attempts.Count < order.Count && hopeful < Needed(order[0] == own, attempts.Count, hopeful))
                attempts.Add(Ask(order[attempts.Count], offset, destination.Length));
            else if (waiting.Count == 0)
                return IsCertain(order, attempts) ? Found.Damaged : Found.Nothing;
            else if (attempts.Count == order.Count)
                await Task.WhenAny(waiting);
            else if (await reads.IsSlowAsync(waiting, order[attempts.Count - 1], cancellation))
                slow++;
        }
    }

    // One answer is enough as long as the node of the data piece is the only one that was asked, and may still give it.
    private int Needed(bool isOwnFirst, int asked, int hopeful) => isOwnFirst && asked <= 1 && hopeful == asked ? 1 : nodes.DataColumns;

    private bool IsCertain(List<NodePeer> order, List<Task<(Found Found, CachedRun? Run)>> attempts) =>
        nodes.IsComplete && nodes.Peers.All(peer => peer == except || order.Contains(peer))
        && attempts.TrueForAll(attempt => attempt is { IsCompletedSuccessfully: true, Result.Found: not Found.Nothing });

    private bool TryFinish(
        List<NodePeer> order, List<Task<(Found Found, CachedRun? Run)>> attempts, int column, int offset, Memory<byte> destination)
    {
        var good = attempts.Select((attempt, at) => (nodes.ShardOf(order[at]).Column, Attempt: attempt)).Where(one => IsGood(one.Attempt))
            .Select(one => (one.Column, Bytes: BytesOf(one.Attempt, offset, destination.Length))).ToList();
        if (good.FindIndex(one => one.Column == column) is >= 0 and var own)
        {
            good[own].Bytes.CopyTo(destination);
            return true;
        }

        if (good.Count < nodes.DataColumns) return false;

        good = good[..nodes.DataColumns];
        Pieces.Compute([.. good.Select(one => one.Column)], [.. good.Select(one => one.Bytes)], column, destination);
        return true;
    }

    private Task<(Found Found, CachedRun? Run)> Ask(NodePeer peer, int offset, int length)
    {
        const int block = SliceLimits.BlockBytes;
        var (start, end) = (offset / block * block, (offset + length + block - 1) / block * block);

        // With the trailer, a whole piece is checked without the checksums of its blocks.
        if (end >= _dataBytes) end = _dataBytes + Pieces.TrailerBytes;
        lock (_asked)
        {
            if (_asked.TryGetValue((peer, start, end), out var attempt)) return attempt;

            return _asked[(peer, start, end)] = reads.AskAsync(peer, nodes.ShardOf(peer), slice, start, end - start, cancellation).AsTask();
        }
    }
}
