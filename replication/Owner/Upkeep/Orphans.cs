using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Recovery;
using Gateway.Replication.Quorum;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Trays;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>
/// Finds and deletes what a node stores although no row names it: parts of dead slices (quorum-protocol.md §11), and strays
/// (layout.md §6). Any thread.
/// </summary>
internal sealed class Orphans(
    RecoveredVolume recovered, VolumePeers peers, Inventory inventory, HealPace pace, TimeSpan discardDelay, TimeProvider time)
{
    private const int PageSlices = 4096;

    /// <summary>These wait for readers together.</summary>
    private const int BatchSlices = 64 << 10;

    private long _freed;

    public long Freed => Interlocked.Read(ref _freed);

    private Strays Strays => new(recovered, peers);

    /// <summary>False if it has to be repeated: the node stopped answering, or has strays that must stay for now.</summary>
    public async Task<bool> FreeAsync(NodePeer peer, CancellationToken cancellation)
    {
        var keepsStrays = false;
        return await WalkAsync(peer, FreeSpareAsync, cancellation) && !keepsStrays;

        async Task<bool> FreeSpareAsync(List<SliceId> orphans)
        {
            // A reader of an older snapshot may still want a slice that was discarded a moment ago.
            await Task.Delay(discardDelay, time, cancellation);
            var spare = await Strays.FindSpareAsync(peer, orphans, cancellation);
            keepsStrays |= spare.Count < orphans.Count;
            return await DiscardAsync(peer, spare, cancellation);
        }
    }

    /// <summary>False if the node does not answer, or has strays that must stay.</summary>
    public Task<bool> HasOnlySpareAsync(NodePeer peer, CancellationToken cancellation) =>
        WalkAsync(peer, async orphans => (await Strays.FindSpareAsync(peer, orphans, cancellation)).Count == orphans.Count, cancellation);

    private static IEnumerable<SliceId> IdsOf(SliceRun run)
    {
        for (var id = run.First; id <= run.Last; id = id.Next()) yield return id;
    }

    private async Task<bool> WalkAsync(NodePeer peer, Func<List<SliceId>, Task<bool>> take, CancellationToken cancellation)
    {
        var (orphans, from) = (new List<SliceId>(), default(SliceId));
        while (await inventory.ListAsync(peer, from, PageSlices, cancellation) is { } runs)
        {
            if (runs is []) return orphans.Count == 0 || await take(orphans);

            var began = time.GetTimestamp();
            var page = runs.SelectMany(IdsOf).Take(PageSlices).ToList();
            orphans.AddRange(Find(peer.Node, page));
            from = page[^1].Next();
            if (page.Count == PageSlices) await pace.RestAsync(began, cancellation);
            if (orphans.Count < BatchSlices) continue;
            if (!await take(orphans)) return false;
            orphans.Clear();
        }

        return false;
    }

    private List<SliceId> Find(string node, List<SliceId> listed)
    {
        // Checks the written slices before the live ones, see WrittenSlices.Contains.
        var written = listed.Where(stored => recovered.Slices.Written.Contains(Shard.Split(stored).Slice)).ToHashSet();
        using var rows = recovered.Store.OpenSnapshot();
        if (inventory.LacksLayout(rows)) return [];

        var orphans = new List<SliceId>();
        (TrayId Id, Tray? Row) tray = default;
        foreach (var stored in listed)
        {
            // Later epochs belong to another owner. Without a layout, nothing is known of shards.
            var (slice, number) = Shard.Split(stored);
            if (slice.Epoch > recovered.Identity.Epoch || number != 0 && peers.Record.Layout is null) continue;

            if (tray.Id != TrayId.Of(slice)) tray = (TrayId.Of(slice), TrayRows.Find(rows, TrayId.Of(slice)));
            if (tray.Row?.HasGivenUp(node, number) == true || !written.Contains(stored) && !SystemRows.TryFindLiveSlice(rows, slice, out _))
                orphans.Add(stored);
        }

        return orphans;
    }

    // The node is checked for each request, because it may have come back with another disk since it was listed.
    private async Task<bool> DiscardAsync(NodePeer peer, List<SliceId> spare, CancellationToken cancellation)
    {
        foreach (var ids in spare.Chunk(FrameLimits.SliceIdsMax))
        {
            if (await peer.ConditionAsync(recovered.Identity.Volume, cancellation) is not { } condition) return false;
            if (KeepsAll(peer, condition)) return true;
            if (inventory.MayPredateRecovery(peer) || !await peer.DiscardAsync(recovered.Identity, ids, cancellation)) return false;
            Interlocked.Add(ref _freed, ids.Length);
        }

        return true;
    }

    // It has lost its vote in a forced recovery. It serves its trays, and keeps all else (quorum-protocol.md §8.7).
    private bool KeepsAll(NodePeer peer, NodeCondition condition) =>
        peers.Record.Layout is not null && peer.IsLearner && RecoveryEra.IsBefore(condition.PromisedEpoch, peers.Record);
}
