using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Recovery;
using Gateway.Replication.Slices;
using Gateway.Replication.Trays;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>
/// Decides when a stray may be deleted: a part of a needed slice that no row names for its node (layout.md §6). That alone proves little,
/// because the node may have another name than the rows give it.
/// </summary>
/// <remarks>Any thread.</remarks>
internal sealed class Strays(RecoveredVolume recovered, VolumePeers peers)
{
    /// <summary>Returns the orphans without the strays of trays that lack their full protection.</summary>
    public async Task<List<SliceId>> FindSpareAsync(NodePeer peer, List<SliceId> orphans, CancellationToken cancellation)
    {
        var spare = new List<SliceId>();
        foreach (var parts in orphans.GroupBy(stored => TrayId.Of(Shard.Split(stored).Slice)))
        {
            var needed = NeededSlices.Of(recovered, parts.Key).Select(slice => slice.Id).ToHashSet();
            var areStrays = parts.ToLookup(stored => needed.Contains(Shard.Split(stored).Slice));
            spare.AddRange(areStrays[false].Where(stored => !recovered.Slices.Holds.Contains(Shard.Split(stored).Slice)));
            if (!areStrays[true].Any() || await FindProtectedAsync(parts.Key, needed, cancellation) is not { } tray) continue;

            // By the same row, so that no part counts as its own protection.
            spare.AddRange(areStrays[true].Where(stored => tray.HasGivenUp(peer.Node, Shard.Split(stored).Number)));
        }

        return spare;
    }

    // Null unless the tray has as many spare shards as it should, and their nodes list every slice.
    private async Task<Tray?> FindProtectedAsync(TrayId id, HashSet<SliceId> needed, CancellationToken cancellation)
    {
        Tray? tray;
        using (var rows = recovered.Store.OpenSnapshot()) tray = TrayRows.Find(rows, id);
        if (tray is null || tray.Protection.Spares < peers.Record.Layout!.ClassOf(tray.Class).Protection.Spares) return null;

        var nodes = tray.Shards.Select(shard => peers.Find(shard.Node)).ToList();
        if (!nodes.TrueForAll(peer => peer is { IsUp: true })) return null;

        var held = await Task.WhenAll(
            tray.Shards.Select((shard, at) => ShardList.ReadAsync(nodes[at], recovered.Identity.Volume, id, shard, cancellation)));
        return Array.TrueForAll(held, slices => slices?.IsSupersetOf(needed) == true) ? tray : null;
    }
}
