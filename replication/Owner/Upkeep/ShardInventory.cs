using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Recovery;
using Gateway.Replication.Owner.Spreading;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Trays;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>Compares what a node stores with the rows of the trays (layout.md §6).</summary>
/// <remarks>Any thread. Keeps the node's runs of ids in memory meanwhile.</remarks>
internal sealed class ShardInventory(RecoveredVolume recovered, VolumePeers peers, ReplicationOptions options, TimeProvider time)
{
    /// <summary>Returns the ids that no row names for the node; null when it stopped answering.</summary>
    /// <param name="lacks">Called with each live slice of which the node may have to store a part, and does not.</param>
    public async Task<List<SliceId>?> CompareAsync(NodePeer peer, Action<SliceRef> lacks, CancellationToken cancellation)
    {
        // Taken before the node is asked, so that everything in it was written before.
        using var before = recovered.Store.OpenSnapshot();
        if (await NodeRuns.ReadAsync(peer, recovered.Identity.Volume, cancellation) is not { } runs) return null;

        foreach (var id in LiveTrays.ReadIds(before))
        {
            var shards = TrayRows.Find(before, id)?.Shards ?? (peer.IsLearner ? [] : [Shard.FirstCopy(peer.Node)]);
            foreach (var shard in shards.Where(shard => shard.Node == peer.Node))
                LiveTrays.ReadSlices(before, id).FindAll(slice => !runs.Has(shard.Stored(slice.Id))).ForEach(lacks);
        }

        var suspects = FindSuspects(before, peer.Node, runs);
        return suspects.Count == 0 ? suspects : Confirm(suspects, peer.Node);
    }

    /// <summary>A reader of an older snapshot may still want a slice that was discarded a moment ago.</summary>
    public async Task<List<SliceId>> WaitForReadersAsync(List<SliceId> orphans, CancellationToken cancellation)
    {
        if (orphans.Count != 0) await Task.Delay(options.DiscardDelay, time, cancellation);
        return orphans;
    }

    /// <summary>
    /// Leaves out the strays of trays that lack their full protection. A stray is a part of a needed slice. That no row names it proves
    /// little: after a recovery, the node may have another name than the rows give it.
    /// </summary>
    public async Task<List<SliceId>> FindSpareAsync(List<SliceId> orphans, CancellationToken cancellation)
    {
        var spare = new List<SliceId>();
        foreach (var parts in orphans.GroupBy(stored => TrayId.Of(Shard.Split(stored).Slice)))
        {
            var needed = NeededSlices.Of(recovered, parts.Key).Select(slice => slice.Id).ToHashSet();
            var areStrays = parts.ToLookup(stored => needed.Contains(Shard.Split(stored).Slice));
            spare.AddRange(areStrays[false]);
            if (areStrays[true].Any() && await IsProtectedAsync(parts.Key, needed, cancellation)) spare.AddRange(areStrays[true]);
        }

        return spare;
    }

    // The tray has as many spare shards as it should, and their nodes list every slice.
    private async Task<bool> IsProtectedAsync(TrayId id, HashSet<SliceId> needed, CancellationToken cancellation)
    {
        Tray? tray;
        using (var rows = recovered.Store.OpenSnapshot()) tray = TrayRows.Find(rows, id);
        if (tray is null || tray.Protection.Spares < peers.Record.Layout!.ClassOf(tray.Class).Protection.Spares) return false;

        var nodes = tray.Shards.Select(shard => peers.Find(shard.Node)).ToList();
        if (!nodes.TrueForAll(peer => peer is { IsUp: true })) return false;

        var held = await Task.WhenAll(
            tray.Shards.Select((shard, at) => ShardList.ReadAsync(nodes[at], recovered.Identity.Volume, id, shard, cancellation)));
        return Array.TrueForAll(held, slices => slices?.IsSupersetOf(needed) == true);
    }

    private static List<SliceId> FindSuspects(IRowReader rows, string node, NodeRuns runs)
    {
        var suspects = new List<SliceId>();
        (TrayId Id, Tray? Row) tray = default;
        foreach (var stored in runs.Ids())
        {
            var (slice, number) = Shard.Split(stored);
            if (tray.Id != TrayId.Of(slice)) tray = (TrayId.Of(slice), TrayRows.Find(rows, TrayId.Of(slice)));
            if (tray.Row?.HasGivenUp(node, number) == true || !SystemRows.TryFindLiveSlice(rows, slice, out _)) suspects.Add(stored);
        }

        return suspects;
    }

    // Checks the written slices before the live ones, see WrittenSlices.Contains. Later epochs belong to another owner.
    private List<SliceId> Confirm(List<SliceId> suspects, string node)
    {
        var settled = suspects.FindAll(stored => !recovered.Slices.Written.Contains(Shard.Split(stored).Slice)).ToHashSet();
        using var rows = recovered.Store.OpenSnapshot();
        return suspects.FindAll(stored => Shard.Split(stored) is var (slice, number) && slice.Epoch <= recovered.Identity.Epoch
            && (TrayRows.Find(rows, TrayId.Of(slice))?.HasGivenUp(node, number) == true
                || settled.Contains(stored) && !SystemRows.TryFindLiveSlice(rows, slice, out _)));
    }
}
