using System.Collections.Immutable;
using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Recovery;
using Gateway.Replication.Owner.Upkeep;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Trays;

namespace Gateway.Replication.Owner.Spreading;

/// <summary>The rows and nodes of an owned volume, for moves of trays.</summary>
/// <remarks>Any thread.</remarks>
internal sealed class TraySite(
    RecoveredVolume recovered, VolumePeers peers, ShardFill fill, ClientTraffic traffic, TimeSpan discardDelay, TimeProvider time)
    : ITraySite
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(200);

    public Task CommitAsync(Tray tray, CancellationToken cancellation) => CommitAsync([tray], cancellation);

    /// <inheritdoc cref="ITraySite.CommitAsync"/>
    public async Task CommitAsync(IReadOnlyList<Tray> trays, CancellationToken cancellation)
    {
        var rows = new SystemRowChange();
        foreach (var tray in trays)
        {
            if (tray.Shards.IsEmpty) rows.Delete(TrayRows.KeyOf(tray.Id));
            else rows.Put(TrayRows.KeyOf(tray.Id), TrayRows.ToValue(tray));
        }

        // An attempt without an answer may still take effect. So nothing else may be decided for these trays before one succeeds.
        while (await traffic.CommitOwnAsync(rows, cancellation) != StoreOutcome.Ok)
            await Task.Delay(RetryPause, time, cancellation);
        foreach (var tray in trays) peers.Layout.Forget(tray.Id);
    }

    public IReadOnlyList<SliceRef> FindNeeded(TrayId tray) => NeededSlices.Of(recovered, tray);

    public async Task<IReadOnlySet<SliceId>?> ListAsync(TrayId tray, Shard shard, CancellationToken cancellation)
    {
        var held = await ShardList.ReadAsync(peers.Find(shard.Node), recovered.Identity.Volume, tray, shard, cancellation);
        if (held is null) fill.Problem = $"{shard.Node} does not answer";
        return held;
    }

    public Task FillAsync(IReadOnlyList<(SliceRef Slice, ImmutableArray<Shard> Shards)> missing, CancellationToken cancellation) =>
        fill.RunAsync(missing, cancellation);

    public Task WaitForReadersAsync(CancellationToken cancellation) => Task.Delay(discardDelay, time, cancellation);

    public async Task DropAsync(TrayId tray, Shard shard, CancellationToken cancellation)
    {
        // One that is down is compared when it comes back.
        if (peers.Find(shard.Node) is not { IsUp: true } peer) return;

        SliceId[] ids = [.. Enumerable.Range(0, TrayId.Slices).Select(at => shard.Stored(tray[at]))];
        if (!await peer.DiscardAsync(recovered.Identity, ids, cancellation)) recovered.Slices.MissedDiscard?.Invoke(peer);
    }
}
