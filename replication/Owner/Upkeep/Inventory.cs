using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Recovery;
using Gateway.Replication.Quorum;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Trays;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>Finds the live or written slices of which a node lacks its part, a page at a time. Any thread.</summary>
/// <remarks>Each page is read from the rows before the node is asked. So a slice that the node does not list is missing.</remarks>
internal sealed class Inventory(RecoveredVolume recovered, VolumePeers peers)
{
    private long _compared;

    /// <summary>Slices that were looked for on a node.</summary>
    public long Compared => Interlocked.Read(ref _compared);

    /// <summary>Such a copy may have the only slices of what a forced recovery gave up (quorum-protocol.md §8.7).</summary>
    public bool MayPredateRecovery(NodePeer peer) => RecoveryEra.StartOf(peers.Record.ConfigGeneration) > 0 && peers.HasOtherCopy(peer);

    /// <summary>A forced recovery has not found the layout. Until it is set again, the nodes of a slice are unknown.</summary>
    public bool LacksLayout(IRowReader rows) => peers.Record.Layout is null && TrayRows.ReadAll(rows).Any();

    /// <summary>The next runs of a node. None at the end, and null if it does not answer.</summary>
    public async Task<SliceRun[]?> ListAsync(NodePeer peer, SliceId from, int runsMax, CancellationToken cancellation)
    {
        // A node that was emptied does not know the volume until it is admitted again. It has no slices.
        var reply = await peer.InventoryAsync(recovered.Identity.Volume, from, cancellation, runsMax);
        return reply is { Outcome: NodeOutcome.Ok or NodeOutcome.UnknownVolume } listed ? listed.Runs.ToArray() : null;
    }

    /// <summary>Null if the node cannot be compared now.</summary>
    /// <returns>The missing slices among the next ones, and the last of those if more may follow.</returns>
    public async Task<(List<SliceRef> Missing, SliceId? Last)?> FindMissingAsync(
        NodePeer peer, SliceId after, int slicesMax, CancellationToken cancellation)
    {
        if (MayPredateRecovery(peer)) return null;

        var (parts, last) = ReadParts(peer, after, slicesMax);

        // Even a node that should have nothing must answer.
        if (parts.Count == 0 && last is null && await ListAsync(peer, after.Next(), 1, cancellation) is null) return null;

        var missing = new List<SliceRef>();
        for (var at = 0; at < parts.Count;)
        {
            if (await ListAsync(peer, parts[at].Stored, parts.Count - at, cancellation) is not { } runs) return null;
            at = Merge(parts, at, runs, missing);
        }

        Interlocked.Add(ref _compared, parts.Count);
        return (missing.FindAll(slice => peers.Layout.NodesOf(slice.Id).Contains(peer)), last);
    }

    /// <summary>
    /// Adds missing slices to the ledger. A node does not list copies that it knows to be damaged, so those are counted here.
    /// False if it does not answer.
    /// </summary>
    public async Task<bool> OweAsync(NodePeer peer, List<SliceRef> missing, CancellationToken cancellation)
    {
        if (missing.Count == 0) return true;

        foreach (var slice in missing) recovered.Owed.Add(peer, slice);
        if (await peer.ConditionAsync(recovered.Identity.Volume, cancellation) is not { } condition) return false;
        if (condition.DamagedSlices == 0) return true;

        var ids = missing.Take(FrameLimits.SliceIdsMax).Select(slice => StoredOn(peer, slice.Id)).ToArray();
        if (await peer.VerifySlicesAsync(recovered.Identity.Volume, ids, cancellation) is not { } copies) return false;
        for (var at = 0; at < copies.Length; at++)
        {
            if (copies[at].Outcome != NodeOutcome.Damaged) continue;
            recovered.Owed.Add(peer, missing[at], damaged: true);
        }

        return true;
    }

    // Returns the first part behind the runs.
    private static int Merge(List<Part> parts, int at, SliceRun[] runs, List<SliceRef> missing)
    {
        if (runs is [])
        {
            missing.AddRange(parts.Skip(at).Select(part => part.Slice));
            return parts.Count;
        }

        foreach (var run in runs)
        {
            for (; at < parts.Count && parts[at].Stored <= run.Last; at++)
            {
                if (parts[at].Stored < run.First) missing.Add(parts[at].Slice);
            }
        }

        return at;
    }

    private (List<Part> Parts, SliceId? Last) ReadParts(NodePeer peer, SliceId after, int slicesMax)
    {
        var page = NeededSlices.After(recovered, after, slicesMax);
        using var rows = recovered.Store.OpenSnapshot();
        if (LacksLayout(rows)) return ([], null);
        var parts =
            from tray in page.GroupBy(slice => TrayId.Of(slice.Id))
            from shard in ShardsOn(peer, TrayRows.Find(rows, tray.Key))
            from slice in tray
            select new Part(shard.Stored(slice.Id), slice);
        return ([.. parts.OrderBy(part => part.Stored)], page.Count == slicesMax ? page[^1].Id : null);
    }

    private IEnumerable<Shard> ShardsOn(NodePeer peer, Tray? tray) => tray?.Shards.Where(shard => shard.Node == peer.Node)
        ?? (peer.IsLearner && peers.Record.Layout is not null ? [] : [Shard.FirstCopy(peer.Node)]);

    private SliceId StoredOn(NodePeer peer, SliceId slice) =>
        peers.Layout.NodesOf(slice) is var nodes && nodes.Contains(peer) ? nodes.ShardOf(peer).Stored(slice) : slice;

    private readonly record struct Part(SliceId Stored, SliceRef Slice);
}
