using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Recovery;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Trays;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>Compares what a node stores with the rows of the trays (layout.md §6).</summary>
/// <remarks>Any thread. Keeps the node's runs of ids in memory meanwhile.</remarks>
internal sealed class ShardInventory(RecoveredVolume recovered, Strays strays, ReplicationOptions options, TimeProvider time)
{
    public static bool HasTrays(IRowReader rows) => TrayRows.ReadAll(rows).Any();

    /// <summary>False for the id of a first copy, which is that of its slice.</summary>
    public static bool IsOfLaterShard(SliceId stored) => Shard.Split(stored).Number != 0;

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

    /// <inheritdoc cref="Strays.FindSpareAsync"/>
    public async Task<List<SliceId>> FindSpareAsync(NodePeer peer, List<SliceId> orphans, CancellationToken cancellation)
    {
        // A reader of an older snapshot may still want a slice that was discarded a moment ago.
        if (orphans.Count != 0) await Task.Delay(options.DiscardDelay, time, cancellation);
        return await strays.FindSpareAsync(peer, orphans, cancellation);
    }

    /// <summary>False if the node does not answer, or has strays that must stay.</summary>
    public async Task<bool> HasOnlySpareAsync(NodePeer peer, CancellationToken cancellation) =>
        await CompareAsync(peer, _ => { }, cancellation) is { } orphans
        && (await strays.FindSpareAsync(peer, orphans, cancellation)).Count == orphans.Count;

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
