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
    OwedSlices owed, HealPace pace)
{
    private long _slices;
    private long _bytes;

    public long Slices => Interlocked.Read(ref _slices);

    public long Bytes => Interlocked.Read(ref _bytes);

    /// <summary>Copies one slice to a node. False when the node or the source is not able to at the moment.</summary>
    public async Task<bool> CopyAsync(NodePeer peer, OwedSlice one, CancellationToken cancellation)
    {
        var slice = one.Slice;

        // The slice may have been deleted, or no entry ever referred to it: a node that fails late can be owed even such a
        // slice. Check the written slices before the live ones, see WrittenSlices.Contains.
        var mayBecomeLive = slice.Length != 0 && writtenSlices.Contains(slice.Id);
        var live = IsLive(slice.Id);
        var nodes = peers.Layout.NodesOf(slice.Id);
        if (!live && !mayBecomeLive || !nodes.Contains(peer))
        {
            owed.Remove(peer, slice.Id);
            return true;
        }

        var began = await pace.BeginAsync(slice.Length, cancellation);
        var isDone = !HasSource(peer, nodes) && await FindOnNodeAsync(peer, nodes.ShardOf(peer), one, cancellation)
            || await DeliverAsync(peer, nodes.ShardOf(peer), one, live, cancellation);
        await pace.RestAsync(began, cancellation);
        return isDone;
    }

    private static bool HasSource(NodePeer peer, SliceNodes nodes) =>
        nodes.Peers.Count(other => other != peer && other is { IsUp: true, IsOverdue: false }) >= nodes.DataColumns;

    // A slice is also owed when it is only unknown whether the node has it, as at the start of a change of the members.
    private async Task<bool> FindOnNodeAsync(NodePeer peer, Shard shard, OwedSlice one, CancellationToken cancellation)
    {
        if (one.Damaged) return false;

        var stored = shard.Stored(one.Slice);
        var copies = await peer.VerifySlicesAsync(volume.Volume, [stored.Id], cancellation);
        if (copies?[0] != SliceCopy.Intact(stored)) return false;

        owed.Remove(peer, one.Slice.Id);
        return true;
    }

    private async Task<bool> DeliverAsync(NodePeer peer, Shard shard, OwedSlice one, bool live, CancellationToken cancellation)
    {
        var slice = one.Slice;
        var (outcome, run) = await fetch.FetchAsync(slice, 0, slice.Length, peer, cancellation);
        if (run is null)
        {
            // There is no good copy. If the slice is live, it stays owed, so that status and verify report it.
            if (outcome == StoreOutcome.Damaged && !live) owed.Remove(peer, slice.Id);
            return outcome == StoreOutcome.Damaged;
        }

        var written = await peer.WriteAsync(volume, shard, slice, run, one.Damaged, cancellation);
        run.Release();
        if (written != NodeOutcome.Ok) return false;

        owed.Remove(peer, slice.Id);
        if (one.Damaged) peer.CountRepair();
        Interlocked.Increment(ref _slices);
        Interlocked.Add(ref _bytes, slice.Length);
        return true;
    }

    private bool IsLive(SliceId slice)
    {
        using var snapshot = store.OpenSnapshot();
        return SystemRows.TryFindLiveSlice(snapshot, slice, out _);
    }
}
