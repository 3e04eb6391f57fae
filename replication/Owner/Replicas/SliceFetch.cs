using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.Replication.Owner.Replicas;

/// <summary>
/// Reads blocks of a slice from a node. Each slice has a preferred node, which then has the slice in memory. Another node is
/// asked if this one is down, busy or slow, or has a bad copy. The bytes are checked against the checksum of the slice, and a
/// bad copy is recorded so that it will be repaired. If the slice is spilled, its rows are the next source. The last
/// is the backup from which the volume was restored.
/// </summary>
internal sealed class SliceFetch(
    VolumeEpoch volume,
    VolumePeers peers,
    OwedSlices owed,
    SpilledSlices spilled,
    BlockChecksums checksums,
    TimeProvider time)
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan GiveUpAfter = TimeSpan.FromSeconds(5);

    private readonly ReadOrder _order = new(owed);
    private readonly NodeReads _reads = new(volume, owed, checksums, time);

    /// <inheritdoc cref="NodeReads.Hedged"/>
    public long Hedged => _reads.Hedged;

    /// <summary>False when another gateway may own the volume. It may have moved a slice that seems to be lost.</summary>
    public Func<bool> IsOwner { get; set; } = () => true;

    /// <summary>Called with a slice that is damaged, or on lost nodes, beyond repair. Must not block.</summary>
    public Action<SliceId> Lost { get; set; } = _ => { };

    public IRestoredContent? Restored { get; init; }

    /// <summary>Fetches whole blocks. The caller must release the run.</summary>
    /// <param name="except">A node that is not asked, because its copy is to be replaced.</param>
    public ValueTask<(StoreOutcome Outcome, CachedRun? Run)> FetchAsync(
        SliceRef slice, int start, int length, NodePeer? except, CancellationToken cancellation) =>
        FetchAsync(new Wanted(slice, start, length, except), cancellation);

    /// <summary>The same for a reader, who gets an error instead of waiting for nodes that are said to be lost.</summary>
    public ValueTask<(StoreOutcome Outcome, CachedRun? Run)> ReadAsync(
        SliceRef slice, int start, int length, CancellationToken cancellation) =>
        FetchAsync(new Wanted(slice, start, length, Except: null, IsForReader: true), cancellation);

    /// <summary>One attempt at a whole slice; null if it fails. It uses no rows after its start, so it may outlast the volume.</summary>
    public async Task<CachedRun?> TryOnceAsync(SliceRef slice)
    {
        var nodes = peers.Layout.NodesOf(slice.Id);
        if (nodes.DataColumns > 1)
            return (await new PieceFetch(_reads, owed, nodes, slice, null, CancellationToken.None).RunAsync(0, slice.Length)).Run;
        return _order.Idlest(nodes, slice.Id) is { } peer
            ? (await _reads.AskAsync(peer, nodes.ShardOf(peer), slice, 0, slice.Length, CancellationToken.None)).Run
            : null;
    }

    private async ValueTask<(StoreOutcome Outcome, CachedRun? Run)> FetchAsync(Wanted wanted, CancellationToken cancellation)
    {
        var (slice, start, length, except, _) = wanted;

        // Most reads are answered at once, from the memory of the first node. They need no list, no timer and no other thread.
        Task<(Found Found, CachedRun? Run)>? begun = null;
        var nodes = peers.Layout.NodesOf(slice.Id);
        var first = nodes.DataColumns == 1 ? _order.Nearest(nodes, slice.Id, except) : null;
        if (first is not null)
        {
            var asked = _reads.AskAsync(first, nodes.ShardOf(first), slice, start, length, cancellation);
            if (asked.IsCompletedSuccessfully)
            {
                var quick = await asked;
                if (quick.Run is not null) return (StoreOutcome.Ok, quick.Run);
                begun = Task.FromResult(quick);
            }
            else
            {
                begun = asked.AsTask();
            }
        }

        return await FetchSlowlyAsync(wanted, nodes, first, begun, cancellation);
    }

    private async Task<(StoreOutcome Outcome, CachedRun? Run)> FetchSlowlyAsync(
        Wanted wanted, SliceNodes nodes, NodePeer? first, Task<(Found Found, CachedRun? Run)>? begun, CancellationToken cancellation)
    {
        var began = time.GetTimestamp();
        while (true)
        {
            var (run, certain) = nodes.DataColumns == 1
                ? await FetchCopyAsync(wanted, nodes, first, begun, cancellation)
                : await new PieceFetch(_reads, owed, nodes, wanted.Slice, wanted.Except, cancellation)
                    .RunAsync(wanted.Start, wanted.Length);
            var restored = run is null ? await FetchRestoredAsync(wanted, cancellation) : (Outcome: StoreOutcome.Ok, Run: run);
            if (restored.Outcome != StoreOutcome.Damaged) return restored;

            var isSame = nodes == peers.Layout.NodesOf(wanted.Slice.Id);
            var isGone = NeedsLostNodes(nodes);
            if (isSame && (certain || isGone)) Lost(wanted.Slice.Id);
            certain |= wanted.IsForReader && isGone;
            if (certain && isSame) return (IsOwner() ? StoreOutcome.Damaged : StoreOutcome.Unavailable, null);
            if (time.GetElapsedTime(began) > GiveUpAfter) return (StoreOutcome.Unavailable, null);

            if (isSame) await Task.Delay(RetryPause, time, cancellation);
            (nodes, begun) = (peers.Layout.NodesOf(wanted.Slice.Id), null);
        }
    }

    // Damaged if it is not there either. A backup that does not answer makes the client wait.
    private async ValueTask<(StoreOutcome Outcome, CachedRun? Run)> FetchRestoredAsync(Wanted wanted, CancellationToken cancellation)
    {
        if (Restored is null || wanted.Slice.Id.Epoch >= peers.Record.RestoredBefore) return (StoreOutcome.Damaged, null);
        var (outcome, content) = await Restored.ReadAsync(wanted.Slice, isBulk: !wanted.IsForReader, cancellation);
        if (content is null) return (outcome, null);
        var buffer = new RentedBuffer(wanted.Length);
        content.AsMemory(wanted.Start, wanted.Length).CopyTo(buffer.Bytes);
        return (StoreOutcome.Ok, new CachedRun(wanted.Slice.Id, wanted.Start, buffer.Payload));
    }

    private bool NeedsLostNodes(SliceNodes nodes) =>
        nodes.Tray is { } tray && tray.Shards.Count(shard => !IsGone(shard.Node)) < nodes.DataColumns;

    private bool IsGone(string node) => peers.IsLost(node) && peers.Find(node) is not { IsUp: true };

    // Certain means that every node answered, and none has an intact copy.
    private async Task<(CachedRun? Run, bool Certain)> FetchCopyAsync(
        Wanted wanted, SliceNodes nodes, NodePeer? first, Task<(Found Found, CachedRun? Run)>? begun, CancellationToken cancellation)
    {
        var order = _order.Of(nodes, wanted.Slice.Id, wanted.Except);
        var attempts = new List<Task<(Found Found, CachedRun? Run)>>(order.Count);
        if (first is not null && begun is not null)
        {
            order.Remove(first);
            order.Insert(0, first);
            attempts.Add(begun);
        }

        var (run, refused) = await AskInOrderAsync(wanted, nodes, order, attempts, cancellation);

        // The result is not certain if a node was down. The node whose copy is to be replaced does not matter.
        return (run, refused == order.Count && nodes.IsComplete && nodes.Peers.All(peer => peer == wanted.Except || order.Contains(peer)));
    }

    private async Task<(CachedRun? Run, int Refused)> AskInOrderAsync(
        Wanted wanted, SliceNodes nodes, List<NodePeer> order, List<Task<(Found Found, CachedRun? Run)>> attempts,
        CancellationToken cancellation)
    {
        // The rows are one more source, after the nodes.
        var (asked, refused, sources) = (attempts.Count, 0, order.Count + 1);
        while (asked < sources || attempts.Count != 0)
        {
            var more = asked < sources;
            if (attempts.Count == 0 || more && await _reads.IsSlowAsync(attempts, order[asked - 1], cancellation))
                attempts.Add(AskAsync(wanted, nodes, order.ElementAtOrDefault(asked++), cancellation));
            if (asked == sources || attempts.Exists(attempt => attempt.IsCompleted))
                await Task.WhenAny(attempts);

            foreach (var done in attempts.FindAll(attempt => attempt.IsCompleted))
            {
                attempts.Remove(done);
                var (found, run) = await done;
                if (found == Found.Good)
                {
                    foreach (var late in attempts) _ = NodeReads.ReleaseLateAsync(late);
                    return (run, refused);
                }

                if (found is Found.Damaged or Found.Absent) refused++;
            }
        }

        return (null, refused);
    }

    private Task<(Found Found, CachedRun? Run)> AskAsync(Wanted wanted, SliceNodes nodes, NodePeer? peer, CancellationToken cancellation)
    {
        if (peer is not null)
            return _reads.AskAsync(peer, nodes.ShardOf(peer), wanted.Slice, wanted.Start, wanted.Length, cancellation).AsTask();

        var run = spilled.TryRead(wanted.Slice, wanted.Start, wanted.Length);
        return Task.FromResult((run is null ? Found.Nothing : Found.Good, run));
    }

    private readonly record struct Wanted(SliceRef Slice, int Start, int Length, NodePeer? Except, bool IsForReader = false);
}
