using Gateway.Replication.Owner;
using Gateway.Replication.Owner.Upkeep;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;
using Gateway.Replication.Tests.Owner.Spreading;

namespace Gateway.Replication.Tests.Owner.Upkeep;

/// <summary>The history gives way only where that frees the space that is short. Node n2 is the small one, and n0 goes away.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class ShortageTests
{
    private const int SliceBytes = SliceLimits.BytesMax;
    private const long SmallBytes = 256 << 10;

    [Test]
    public async Task The_history_stays_while_a_small_node_limits_the_volume([Values] bool isWitness)
    {
        await using var cluster = new TestCluster();
        cluster[2].Through = requests => new HeldNode(requests) { CapacityBytes = SmallBytes };
        await cluster.StartNodesAsync();
        var host = await cluster.OpenAsync(options => options with
        {
            Nodes = [.. options.Nodes.Select((node, at) => node with { Witness = isWitness && at == 2 })],
        });
        await LookAsync(host);
        var (deleted, _) = await TestCluster.WriteAsync(host.Store, SliceBytes, 0);
        await TestCluster.WriteAsync(host.Store, SliceBytes, 1);
        await host.Store.ExecuteAsync(new TestCluster.Free(deleted));
        await TestCluster.UntilAsync(() => isWitness || host.Status.Nodes[2].OwedSlices == 2, "the small node is owed all");

        await cluster[0].StopAsync();
        await TestCluster.UntilAsync(() => host.Status.Space.AvailableBytes <= SmallBytes, "the small node decides");
        await LookAsync(host);
        Assert.That(IsStored(host, deleted), "Nobody waits.");
        Assert.That(await host.Store.FindSpaceAsync(SliceBytes), Is.EqualTo(StoreOutcome.NoSpace));
        Assert.That(IsStored(host, deleted), "It would not help the writer.");
        Assert.That(host.Status.History!.IsShortened, Is.False);
        Assert.That(host.Store.Space.AvailableBytes, Is.AtMost(SmallBytes), "It does not count as free either.");
        Assert.That(host.Store.ShownSpace.AvailableBytes, Is.AtMost(SmallBytes));
    }

    [Test]
    public async Task The_history_of_a_spread_volume_stays_while_a_node_has_not_reported_to_a_new_owner()
    {
        await using var volume = await SpreadVolume.StartAsync(3);
        await volume.GrowAsync(3);
        await volume.ProtectAsync("2");
        await LookAsync(volume.Host);
        await volume.WriteAsync(2);
        var deleted = volume.Written[0].Slice;
        await volume.FreeAsync(1);

        await volume.Host.StopAsync();
        await volume.NodeOf("n0").StopAsync();
        volume["n2"].IsFull = true;
        await volume.OpenAsync();
        await TestCluster.UntilAsync(() => FreeBytes(volume.Host.Status) == 0, "the full node decides");
        await LookAsync(volume.Host);
        Assert.That(IsStored(volume.Host, deleted));

        await volume.NodeOf("n0").StartAsync();
        await TestCluster.UntilAsync(() => FreeBytes(volume.Host.Status) > 0, "there is space again");
        foreach (var node in volume.Cluster.Nodes) volume[node.Name].IsFull = true;
        await TestCluster.UntilAsync(() => FreeBytes(volume.Host.Status) == 0, "all nodes are full");
        await LookAsync(volume.Host);
        Assert.That(IsStored(volume.Host, deleted), Is.False);
    }

    [Test]
    public async Task The_history_stays_while_it_cannot_fill_the_reserve_of_a_node_that_is_needed()
    {
        await using var volume = await SpreadVolume.StartAsync(3);
        await volume.GrowAsync(3);
        await LookAsync(volume.Host);
        await volume.WriteAsync(2);
        var deleted = volume.Written[0].Slice;
        await volume.FreeAsync(1);

        // If n1 reported first, the history would rightly go for it.
        volume["n2"].MissingBytes = 100 << 20;
        volume["n2"].IsFull = true;
        await TestCluster.UntilAsync(() => FreeBytes(volume.Host.Status) == 0, "n2 has reported");
        volume["n1"].IsFull = true;
        await TestCluster.UntilAsync(() => volume.Host.Status.Nodes.Count(node => node.AvailableBytes == 0) == 2, "both have reported");
        await LookAsync(volume.Host);
        Assert.That(await volume.Host.Store.FindSpaceAsync(1), Is.EqualTo(StoreOutcome.NoSpace));
        Assert.That(IsStored(volume.Host, deleted), "It would help n1 only, and each of the three copies needs a node.");
        Assert.That(volume.Host.Store.Space.AvailableBytes, Is.Zero, "It does not count as free either.");
        Assert.That(volume.Host.Store.ShownSpace.AvailableBytes, Is.Zero);

        volume["n2"].MissingBytes = 1;
        await TestCluster.UntilAsync(
            async () =>
            {
                await LookAsync(volume.Host);
                return !IsStored(volume.Host, deleted);
            },
            "it goes once that helps");
    }

    // Setting the history asks for a look. The second one begins when the first has ended.
    private static async Task LookAsync(VolumeHost host)
    {
        for (var look = 0; look < 2; look++)
        {
            Assert.That(await host.Store.ExecuteAsync(new SetHistory(86_400, RowKinds.None)), Is.EqualTo(StoreOutcome.Ok));
            await TestCluster.UntilAsync(() => !((PatientStore)host.Store).Wanted.IsCompleted, "the look has begun");
        }
    }

    private static long FreeBytes(VolumeStatus status) => status.Space.AvailableBytes - status.ReclaimableBytes;

    private static bool IsStored(VolumeHost host, SliceRef slice)
    {
        using var rows = host.Store.OpenSnapshot();
        return SystemRows.TryFindLiveSlice(rows, slice.Id, out _);
    }
}
