using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Replicas;
using Gateway.Replication.Quorum;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>
/// Compares the slices of a node with the live ones. Live slices that the node should have and lacks become owed slices.
/// Slices of earlier epochs that nothing refers to are deleted from the node (quorum-protocol.md §11).
/// </summary>
/// <remarks>
/// The live slices come from a snapshot. It is taken after the first entry of this epoch was committed, and before the node is
/// asked. So a live slice that the node does not list is missing. A listed slice of an earlier epoch that is not live can never
/// become live again. Slices of this epoch that are not live are kept, because an entry may soon refer to them.
/// </remarks>
internal sealed class Inventory(VolumeEpoch volume, VolumePeers peers, IVolumeStore store, OwedSlices owed, ShardInventory shards)
{
    private const int LiveBatch = 4096;

    private long _orphansFreed;

    public long OrphansFreed => Interlocked.Read(ref _orphansFreed);

    /// <summary>False when the node stopped answering before the end.</summary>
    /// <param name="keepsStrays">Called if the node has parts that can be deleted only later.</param>
    public async Task<bool> CompareAsync(NodePeer peer, Action keepsStrays, CancellationToken cancellation)
    {
        // It may be a copy from before a forced recovery, with the only slices of what was given up (quorum-protocol.md §8.7).
        if (RecoveryEra.StartOf(peers.Record.ConfigGeneration) > 0 && peers.HasOtherCopy(peer)) return false;

        return peers.Record.Layout is null
            ? await CompareCopiesAsync(peer, cancellation)
            : await CompareShardsAsync(peer, keepsStrays, cancellation);
    }

    private async Task<bool> CompareShardsAsync(NodePeer peer, Action keepsStrays, CancellationToken cancellation)
    {
        if (await peer.ConditionAsync(volume.Volume, cancellation) is not { } condition) return false;

        // The same for a node that is no longer a member: it serves its trays, and keeps all else.
        var keepsAll = peer.IsLearner && RecoveryEra.IsBefore(condition.PromisedEpoch, peers.Record);
        var suspects = new List<SliceRef>();
        if (await shards.CompareAsync(peer, missing => Owe(peer, missing, suspects), cancellation) is not { } orphans) return false;
        if (!await NoteDamageAsync(peer, suspects, cancellation)) return false;
        if (keepsAll) return true;

        var spare = await shards.FindSpareAsync(peer, orphans, cancellation);
        if (spare.Count < orphans.Count) keepsStrays();
        return await FreeAsync(peer, spare, 1, cancellation);
    }

    private async Task<bool> CompareCopiesAsync(NodePeer peer, CancellationToken cancellation)
    {
        using var snapshot = store.OpenSnapshot();

        // A forced recovery has not found the layout. Until it is set again, all shards would seem to be orphans.
        if (ShardInventory.HasTrays(snapshot)) return true;

        var live = new LiveSlices(snapshot);
        var orphans = new List<SliceId>();
        var suspects = new List<SliceRef>();
        var from = default(SliceId);
        while (true)
        {
            if (await peer.InventoryAsync(volume.Volume, from, cancellation) is not { } reply) return false;

            // A node that was emptied does not know the volume until it is admitted again. It has no slices.
            var known = reply.Outcome == NodeOutcome.Ok;
            if (!known && reply.Outcome != NodeOutcome.UnknownVolume) return false;

            var runs = reply.Runs;
            for (var at = 0; at < runs.Length; at++) Merge(peer, live, runs.Span[at], orphans, suspects);
            if (known && !reply.Complete && runs.Length != 0)
            {
                var last = runs.Span[^1].Last;
                from = new SliceId(last.Epoch, last.Sequence + 1);
                if (!await FreeAsync(peer, orphans, FrameLimits.SliceIdsMax, cancellation)) return false;
                continue;
            }

            while (live.TryTakeBefore(null, out var missing)) Owe(peer, missing, suspects);
            return await NoteDamageAsync(peer, suspects, cancellation)
                && await FreeAsync(peer, orphans, 1, cancellation);
        }
    }

    private void Merge(
        NodePeer peer, LiveSlices live, SliceRun run, List<SliceId> orphans, List<SliceRef> suspects)
    {
        while (live.TryTakeBefore(run.First, out var missing)) Owe(peer, missing, suspects);
        for (ulong at = 0; at < run.Count; at++)
        {
            var id = new SliceId(run.First.Epoch, run.First.Sequence + at);

            // Shards are judged by the rows of their trays. The volume may have been spread since this comparison began.
            if (!live.TakeIf(id) && id.Epoch < volume.Epoch && !ShardInventory.IsOfLaterShard(id)) orphans.Add(id);
        }
    }

    private void Owe(NodePeer peer, SliceRef slice, List<SliceRef> suspects)
    {
        if (!peers.Layout.NodesOf(slice.Id).Contains(peer)) return;
        owed.Add(peer, slice);
        if (suspects.Count < FrameLimits.SliceIdsMax) suspects.Add(slice);
    }

    // The node does not list copies that it knows to be damaged. So they must be counted here, as damage that was found, and
    // later as repaired.
    private async Task<bool> NoteDamageAsync(NodePeer peer, List<SliceRef> suspects, CancellationToken cancellation)
    {
        if (suspects.Count == 0) return true;
        if (await peer.ConditionAsync(volume.Volume, cancellation) is not { } condition) return false;
        if (condition.DamagedSlices == 0) return true;

        var ids = suspects.ConvertAll(slice => StoredOn(peer, slice.Id)).ToArray();
        if (await peer.VerifySlicesAsync(volume.Volume, ids, cancellation) is not { } copies) return false;
        for (var at = 0; at < copies.Length; at++)
        {
            if (copies[at].Outcome != NodeOutcome.Damaged) continue;
            peer.CountDamage();
            owed.Add(peer, suspects[at], damaged: true);
        }

        return true;
    }

    private SliceId StoredOn(NodePeer peer, SliceId slice) =>
        peers.Layout.NodesOf(slice) is var nodes && nodes.Contains(peer) ? nodes.ShardOf(peer).Stored(slice) : slice;

    private async Task<bool> FreeAsync(
        NodePeer peer, List<SliceId> orphans, int countMin, CancellationToken cancellation)
    {
        if (orphans.Count < countMin) return true;
        foreach (var ids in orphans.Chunk(FrameLimits.SliceIdsMax))
        {
            if (!await peer.DiscardAsync(volume, ids, cancellation)) return false;
            Interlocked.Add(ref _orphansFreed, ids.Length);
        }

        orphans.Clear();
        return true;
    }

    /// <summary>The live slices of a snapshot in ascending order, read in batches.</summary>
    private sealed class LiveSlices(Rows.IRowView snapshot)
    {
        private readonly SliceRef[] _batch = new SliceRef[LiveBatch];
        private int _count;
        private int _at;
        private SliceId? _last;
        private bool _ended;

        public bool TryTakeBefore(SliceId? bound, out SliceRef slice)
        {
            slice = default;
            if (!Fill() || bound is { } end && _batch[_at].Id >= end) return false;
            slice = _batch[_at++];
            return true;
        }

        public bool TakeIf(SliceId id)
        {
            if (!Fill() || _batch[_at].Id != id) return false;
            _at++;
            return true;
        }

        private bool Fill()
        {
            if (_at < _count) return true;
            if (_ended) return false;
            _count = SystemRows.ReadLiveSlices(snapshot, _last, _batch);
            _at = 0;
            _ended = _count == 0;
            if (!_ended) _last = _batch[_count - 1].Id;
            return !_ended;
        }
    }
}
