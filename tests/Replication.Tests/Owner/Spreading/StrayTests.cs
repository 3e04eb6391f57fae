using Gateway.Replication.Store;
using Gateway.Replication.Trays;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Tests.Owner.Spreading;

/// <summary>Parts of live slices on a node that their tray does not name for them.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class StrayTests
{
    // As after a recovery in which a node got the name of another: what it has is not what the row says.
    [Test]
    public async Task A_stray_stays_while_the_named_shards_lack_the_slice()
    {
        await using var volume = await StartAsync();
        var tray = TrayOf(volume);
        await PutAsync(volume, tray with { Shards = [.. tray.Shards.Select(shard => shard with { Number = 1 })], NextNumber = 2 });

        await ReopenAndCompareAsync(volume, "n0");
        Assert.That(volume.Host.Status.OrphansFreed, Is.Zero);

        await PutAsync(volume, tray);
        await volume.CheckAsync();
    }

    [Test]
    public async Task A_stray_stays_while_a_named_node_is_away_and_goes_when_that_is_back()
    {
        await using var volume = await StartAsync();
        await volume.ProtectAsync("2");
        await volume.SettleAsync("2");
        await volume.UntilNothingIsWastedAsync();
        var (slice, bytes) = volume.Written.Single();
        var named = volume.Host.Owned.NodesOf(slice.Id).Nodes;
        var other = volume.Cluster.Nodes.Select(node => node.Name).Except(named).Single();
        var tray = TrayOf(volume);
        await PutAsync(volume, tray with { NextNumber = 10 });
        await volume.NodeOf(named[0]).StopAsync();
        var stray = new WriteSliceRequest(
            volume.Host.Owned.Record.VolumeId, volume.Host.Owned.Epoch, new Shard(other, 9, 1, 0).Stored(slice), Replace: false);
        Assert.That((await volume[other].WriteSliceAsync(stray, new LentPayload(bytes, null), default)).Outcome, Is.EqualTo(NodeOutcome.Ok));

        await ReopenAndCompareAsync(volume, other);
        Assert.That(volume.ConditionOf(other).SliceCount, Is.EqualTo(1));

        await volume.NodeOf(named[0]).StartAsync();
        await volume.UntilAsync(() => volume.ConditionOf(other).SliceCount == 0, "the stray is deleted");
        await volume.CheckAsync();
    }

    [Test]
    public async Task A_node_that_leaves_keeps_its_copy_if_it_has_the_last_part_of_a_slice()
    {
        await using var volume = await StartAsync(nodes: 4);
        var (tray, (slice, bytes)) = (TrayOf(volume), volume.Written.Single());
        await volume.GrowAsync(4);
        await PutAsync(volume, tray with { Shards = [.. tray.Shards.Select(shard => shard with { Number = 1 })], NextNumber = 2 });
        await volume.ReopenAsync();
        var stray = new WriteSliceRequest(volume.Host.Owned.Record.VolumeId, volume.Host.Owned.Epoch, slice, Replace: false);
        Assert.That((await volume["n3"].WriteSliceAsync(stray, new LentPayload(bytes, null), default)).Outcome, Is.EqualTo(NodeOutcome.Ok));

        await volume.LeaveAsync("n3", StorageState.Leaving);
        await volume.UntilAsync(() => volume.Host.Status.Nodes.All(node => node.Node != "n3"), "it has left");
        Assert.That(volume.ConditionOf("n3"), Has.Property("Outcome").EqualTo(NodeOutcome.Ok).And.Property("SliceCount").EqualTo(1));
    }

    private static async Task<SpreadVolume> StartAsync(int nodes = 3)
    {
        var volume = await SpreadVolume.StartAsync(nodes);
        await volume.GrowAsync(3);
        await volume.WriteAsync(1, 1000);
        await volume.VerifyAsync();

        // Closes the tray.
        await volume.ReopenAsync();
        return volume;
    }

    private static Tray TrayOf(SpreadVolume volume)
    {
        using var rows = volume.Host.Store.OpenSnapshot();
        return TrayRows.Find(rows, TrayId.Of(volume.Written.Single().Slice.Id))!;
    }

    private static async Task PutAsync(SpreadVolume volume, Tray tray) => Assert.That(
        await volume.Host.Store.ExecuteAsync(new SystemRowChange().Put(TrayRows.KeyOf(tray.Id), TrayRows.ToValue(tray))),
        Is.EqualTo(StoreOutcome.Ok));

    // The comparisons of a node run one after another, so the first has ended when the next begins.
    private static async Task ReopenAndCompareAsync(SpreadVolume volume, string node)
    {
        await volume.Host.StopAsync();
        var begun = 0;
        volume[node].Before = (request, from) =>
        {
            if (request == "list" && from == default) Interlocked.Increment(ref begun);
            return Task.CompletedTask;
        };
        await volume.OpenAsync();
        await volume.UntilAsync(() => Volatile.Read(ref begun) > 1 || volume.Host.Status.OrphansFreed > 0, "the node is compared");
    }
}
