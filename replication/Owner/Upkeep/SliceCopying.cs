using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Replicas;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Trays;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>Gives one node its copy or piece of a slice, which it lacks or has damaged.</summary>
internal sealed class SliceCopying(
    VolumeEpoch volume, VolumePeers peers, IVolumeStore store, SliceFetch fetch, WrittenSlices writtenSlices,
    OwedSlices owed, HealPace pace, TimeProvider time)
{
    private readonly ShardPulls _pulls = new(volume, peers, owed);
    private long _slices;
    private long _bytes;
    private int _nodes;

    public long Slices => Interlocked.Read(ref _slices);

    public long Bytes => Interlocked.Read(ref _bytes);

    /// <summary>Copies the next owed slices of a node at once. Those that cannot be copied now stay in the ledger.</summary>
    /// <returns>The last slice that was tried, whether any has left the ledger, and those that could not be read.</returns>
    public async Task<(SliceId Last, bool HasAdvanced, SliceId[] Unread)> CopyAsync(
        NodePeer peer, SliceId after, CopyWindow window, CancellationToken cancellation)
    {
        var nodes = Interlocked.Increment(ref _nodes);
        try
        {
            var batch = window.Take(owed.Peek(peer, CopyWindow.SlicesMax, after), pace.IsLimited, nodes);
            if (batch.Count == 0) return (default, false, []);

            var needed = DropNeedless(peer, batch);
            var began = await pace.BeginAsync(needed.Sum(one => one.Slice.Length), cancellation);
            var unread = await Task.WhenAll(
                GroupSmall(needed).Select(group => CopyTogetherAsync(peer, [.. group], window.Route.Pulls, cancellation)));
            var left = needed.Count(one => owed.Owes(peer, one.Slice.Id));
            window.Note(needed, isCopied: left == 0, time.GetElapsedTime(began));
            await pace.RestAsync(began, cancellation);
            return (batch[^1].Slice.Id, left < batch.Count, [.. unread.SelectMany(ids => ids).Where(id => owed.Owes(peer, id))]);
        }
        finally
        {
            Interlocked.Decrement(ref _nodes);
        }
    }

    private List<OwedSlice> DropNeedless(NodePeer peer, List<OwedSlice> batch)
    {
        // A slice may have been deleted, or no entry ever referred to it: a node that fails late can be owed even such a
        // slice. Check the written slices before the live ones, see WrittenSlices.Contains.
        var areNeeded = batch.ToLookup(one => one.Slice.Length != 0 && writtenSlices.Contains(one.Slice.Id) || IsLive(one.Slice.Id));
        foreach (var one in areNeeded[false]) owed.Remove(peer, one.Slice.Id);
        return [.. areNeeded[true]];
    }

    // Small slices wait for each other, so that they share a flush. A large one is written while the next is read.
    private static IEnumerable<IEnumerable<OwedSlice>> GroupSmall(List<OwedSlice> slices) =>
        slices.GroupBy(one => one.Slice.Length < CopyWindow.SmallBytes ? default : one.Slice.Id);

    // Returns those for which it had nothing to deliver.
    private async Task<IEnumerable<SliceId>> CopyTogetherAsync(
        NodePeer peer, List<OwedSlice> slices, bool pulls, CancellationToken cancellation)
    {
        if (pulls && slices is [{ Slice.Length: >= CopyWindow.SmallBytes } large] && await PullAsync(peer, large, cancellation)) return [];

        var fetched = await Task.WhenAll(slices.Select(one => FetchAsync(peer, one, cancellation)));
        await Task.WhenAll(fetched.OfType<Fetched>().Select(one => DeliverAsync(peer, one, cancellation)));
        return slices.Where((_, at) => fetched[at] is null).Select(one => one.Slice.Id);
    }

    // False if the node did not get the bytes.
    private async Task<bool> PullAsync(NodePeer peer, OwedSlice one, CancellationToken cancellation)
    {
        var nodes = peers.Layout.NodesOf(one.Slice.Id);
        if (!nodes.Contains(peer)) return false;

        var written = await _pulls.RunAsync(peer, nodes.ShardOf(peer), one.Slice, one.Damaged, cancellation);
        if (written == NodeOutcome.Ok) NoteCopied(peer, one);
        return written is not null;
    }

    // Null if there is nothing to deliver.
    private async Task<Fetched?> FetchAsync(NodePeer peer, OwedSlice one, CancellationToken cancellation)
    {
        var (slice, nodes) = (one.Slice, peers.Layout.NodesOf(one.Slice.Id));
        if (!nodes.Contains(peer))
        {
            owed.Remove(peer, slice.Id);
            return null;
        }

        if (!HasSource(peer, nodes) && await FindOnNodeAsync(peer, nodes.ShardOf(peer), one, cancellation)) return null;

        var (outcome, run) = await fetch.FetchAsync(slice, 0, slice.Length, peer, cancellation);
        if (run is not null) return new Fetched(one, nodes.ShardOf(peer), run);

        // There is no good copy. If the slice is live, it stays owed, so that status and verify report it.
        if (outcome == StoreOutcome.Damaged && !IsLive(slice.Id)) owed.Remove(peer, slice.Id);
        return null;
    }

    private static bool HasSource(NodePeer peer, SliceNodes nodes) =>
        nodes.Peers.Count(other => other != peer && other is { IsUp: true, IsOverdue: false }) >= nodes.DataColumns;

    // A slice is also owed when it is only unknown whether the node has it, as after a write without a reply.
    private async Task<bool> FindOnNodeAsync(NodePeer peer, Shard shard, OwedSlice one, CancellationToken cancellation)
    {
        if (one.Damaged) return false;

        var stored = shard.Stored(one.Slice);
        var copies = await peer.VerifySlicesAsync(volume.Volume, [stored.Id], cancellation);
        if (copies?[0] != SliceCopy.Intact(stored)) return false;

        owed.Remove(peer, one.Slice.Id);
        return true;
    }

    private async Task DeliverAsync(NodePeer peer, Fetched fetched, CancellationToken cancellation)
    {
        var ((slice, isDamaged), shard, run) = fetched;
        var written = await peer.WriteAsync(volume, shard, slice, run, isDamaged, cancellation);
        run.Release();
        if (written == NodeOutcome.Ok) NoteCopied(peer, fetched.Owed);
    }

    private void NoteCopied(NodePeer peer, OwedSlice one)
    {
        var (slice, isDamaged) = one;
        owed.Remove(peer, slice.Id);
        if (isDamaged) peer.CountRepair();
        Interlocked.Increment(ref _slices);
        Interlocked.Add(ref _bytes, slice.Length);
    }

    private bool IsLive(SliceId slice)
    {
        using var snapshot = store.OpenSnapshot();
        return SystemRows.TryFindLiveSlice(snapshot, slice, out _);
    }

    private sealed record Fetched(OwedSlice Owed, Shard Shard, CachedRun Content);
}
