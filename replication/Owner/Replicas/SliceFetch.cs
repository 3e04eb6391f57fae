using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Owner.Replicas;

/// <summary>
/// Reads blocks of a slice from a node. Each slice has a preferred node, which then has the slice in memory. Another node is
/// asked if this one is down, busy or slow, or has a bad copy. The bytes are checked against the checksum of the slice, and a
/// bad copy is recorded so that it will be repaired. If the slice is spilled, its rows are the last source.
/// </summary>
internal sealed class SliceFetch(
    VolumeEpoch volume,
    VolumePeers peers,
    OwedSlices owed,
    SpilledSlices spilled,
    BlockChecksums checksums,
    TimeProvider time)
{
    private static readonly TimeSpan HedgeMin = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan HedgeMax = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan HedgeUnknown = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan GiveUpAfter = TimeSpan.FromSeconds(5);

    private readonly ReadOrder _order = new(peers, owed);
    private long _hedged;

    /// <summary>Reads that were also sent to another node, or answered from the rows, because the first node was slow.</summary>
    public long Hedged => Interlocked.Read(ref _hedged);

    /// <summary>Fetches whole blocks. The caller must release the run.</summary>
    /// <param name="except">A node that is not asked, because its copy is to be replaced.</param>
    public async ValueTask<(StoreOutcome Outcome, CachedRun? Run)> FetchAsync(
        SliceRef slice, int start, int length, NodePeer? except, CancellationToken cancellation)
    {
        // Most reads are answered at once, from the memory of the first node. They need no list, no timer and no other thread.
        Task<(Found Found, CachedRun? Run)>? begun = null;
        var first = _order.Nearest(slice.Id, except);
        if (first is not null)
        {
            var asked = AskAsync(first, slice, start, length, cancellation);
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

        return await FetchSlowlyAsync(slice, start, length, except, first, begun, cancellation);
    }

    /// <summary>The node of this process that keeps the slice in memory, however busy it is; null when none is up.</summary>
    public NodePeer? Keeper(SliceId slice) => peers.Layout.NodesOf(slice).Keeper(slice);

    private async Task<(StoreOutcome Outcome, CachedRun? Run)> FetchSlowlyAsync(
        SliceRef slice, int start, int length, NodePeer? except, NodePeer? first,
        Task<(Found Found, CachedRun? Run)>? begun, CancellationToken cancellation)
    {
        var began = time.GetTimestamp();
        while (true)
        {
            var nodes = peers.Layout.NodesOf(slice.Id);
            var order = _order.Of(nodes, slice.Id, except);
            var attempts = new List<Task<(Found Found, CachedRun? Run)>>(order.Count);
            if (first is not null && begun is not null)
            {
                order.Remove(first);
                order.Insert(0, first);
                attempts.Add(begun);
            }

            var (run, certain) = await FetchOnceAsync(slice, start, length, except, order, attempts, cancellation);
            if (run is not null) return (StoreOutcome.Ok, run);
            if (certain && nodes == peers.Layout.NodesOf(slice.Id)) return (StoreOutcome.Damaged, null);
            if (time.GetElapsedTime(began) > GiveUpAfter) return (StoreOutcome.Unavailable, null);
            await Task.Delay(RetryPause, time, cancellation);
            begun = null;
        }
    }

    // Certain means that every node answered, and none has an intact copy.
    private async Task<(CachedRun? Run, bool Certain)> FetchOnceAsync(
        SliceRef slice, int start, int length, NodePeer? except, List<NodePeer> order,
        List<Task<(Found Found, CachedRun? Run)>> attempts, CancellationToken cancellation)
    {
        // The rows are one more source, after the nodes.
        var (asked, refused, sources) = (attempts.Count, 0, order.Count + 1);
        while (asked < sources || attempts.Count != 0)
        {
            var more = asked < sources;
            if (attempts.Count == 0 || more && await IsSlowAsync(attempts, order[asked - 1], cancellation))
                attempts.Add(AskNextAsync(order, asked++, slice, start, length, cancellation));
            if (asked == sources || attempts.Exists(attempt => attempt.IsCompleted))
                await Task.WhenAny(attempts);

            foreach (var done in attempts.FindAll(attempt => attempt.IsCompleted))
            {
                attempts.Remove(done);
                var (found, run) = await done;
                if (found == Found.Good)
                {
                    foreach (var late in attempts) _ = ReleaseLateAsync(late);
                    return (run, false);
                }

                if (found is Found.Damaged or Found.Absent) refused++;
            }
        }

        // The result is not certain if a node was down. The node whose copy is to be replaced does not matter.
        return (null, refused == order.Count && AllAsked(slice.Id, order, except));
    }

    private Task<(Found Found, CachedRun? Run)> AskNextAsync(
        List<NodePeer> order, int asked, SliceRef slice, int start, int length, CancellationToken cancellation)
    {
        if (asked < order.Count) return AskAsync(order[asked], slice, start, length, cancellation).AsTask();

        var run = spilled.TryRead(slice, start, length);
        return Task.FromResult((run is null ? Found.Nothing : Found.Good, run));
    }

    private bool AllAsked(SliceId slice, List<NodePeer> order, NodePeer? except) =>
        peers.Layout.NodesOf(slice).Peers.All(peer => peer == except || order.Contains(peer));

    private async Task<bool> IsSlowAsync(
        List<Task<(Found Found, CachedRun? Run)>> attempts, NodePeer last, CancellationToken cancellation)
    {
        var usual = last.Latency.Percentile95;
        var patience = usual == TimeSpan.Zero ? HedgeUnknown : usual * 2;
        if (patience < HedgeMin) patience = HedgeMin;
        if (patience > HedgeMax) patience = HedgeMax;

        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var timer = Task.Delay(patience, time, waiting.Token);
        var first = await Task.WhenAny([.. attempts, timer]);
        await waiting.CancelAsync();
        if (first != timer) return false;
        cancellation.ThrowIfCancellationRequested();
        Interlocked.Increment(ref _hedged);
        return true;
    }

    private static async Task ReleaseLateAsync(Task<(Found Found, CachedRun? Run)> attempt) =>
        (await attempt).Run?.Release();

    private async ValueTask<(Found Found, CachedRun? Run)> AskAsync(
        NodePeer peer, SliceRef slice, int start, int length, CancellationToken cancellation)
    {
        var sentAt = time.GetTimestamp();
        var asked = await AskAsync(peer, slice, start, length, isChecked: false, cancellation);

        // The node may have sent these bytes without checking them. Now it must check its copy, and it may find that the copy
        // on its disk is good.
        if (asked.Found == Found.Damaged)
            asked = await AskAsync(peer, slice, start, length, isChecked: true, cancellation);

        if (asked.Found == Found.Good) peer.Latency.Note(sentAt);
        if (asked.Found is Found.Damaged) peer.CountDamage();
        if (asked.Found is Found.Damaged or Found.Absent) owed.Add(peer, slice, asked.Found == Found.Damaged);
        return asked;
    }

    private async ValueTask<(Found Found, CachedRun? Run)> AskAsync(
        NodePeer peer, SliceRef slice, int start, int length, bool isChecked, CancellationToken cancellation)
    {
        var blocks = checksums.Find(slice.Id);
        var whole = start == 0 && length == slice.Length;
        var request = new ReadSliceRequest(
            volume.Volume, slice, start, length, blocks is null && !whole, isChecked);
        peer.ReadBegins();
        var answer = await peer.Slices.RequestAsync<ReadSliceRequest, ReadSliceReply>(
            FrameKind.ReadSlice, request, cancellation, length);
        peer.ReadEnds();
        var run = new CachedRun(slice.Id, start, answer.Payload);
        var found = answer.Answered ? checksums.Judge(answer.Reply, slice, run, blocks, length) : Found.Nothing;
        if (found == Found.Good) return (found, run);
        run.Release();
        return (found, null);
    }
}
