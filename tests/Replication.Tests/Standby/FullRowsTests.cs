using Gateway.Replication.Store;
using Gateway.Replication.Tests.Owner;
using Gateway.Replication.Tests.Rows;

namespace Gateway.Replication.Tests.Standby;

/// <summary>The disk of the gateway is full, while the nodes have space.</summary>
public sealed class FullRowsTests
{
    // Once it has room, the disk must take all that the write buffers hold.
    [TestCase("ext4", 128)]
    [TestCase("btrfs", 256)]
    public async Task A_gateway_without_room_for_its_rows_serves_nothing_false_and_goes_on_when_there_is_room(string type, int mebibytes)
    {
        using var disk = new SmallFileSystem(type, mebibytes);
        await using var cluster = new TestCluster();
        await cluster.StartNodesAsync();
        await using var gateway = new TestGateway("gw1", cluster, cluster.Control, Path.Join(disk.Path, "rows"));
        gateway.Start();
        await TestCluster.UntilAsync(() => gateway.Serves, "it serves");
        var lost = gateway.Lifecycle.Owned!;
        disk.Fill();

        // A replay may fit a little more into the buffers, and then the volume is served once more.
        var acknowledged = 0;
        await TestCluster.UntilAsync(
            async () =>
            {
                while (gateway.Server.Serving?.Store is { } store
                    && await store.ExecuteAsync(new TestCluster.PutRow($"k{acknowledged}", Value(acknowledged))) == StoreOutcome.Ok)
                {
                    Assert.That(++acknowledged, Is.LessThan(1000), "so much does not fit");
                }

                return gateway.Status.Waits.Contains("failed: ", StringComparison.Ordinal);
            },
            "it has tried to go on", seconds: 120);
        Assert.That(gateway.Status.Waits, Does.Contain("no space for the rows"));
        Assert.That(lost.Status.State, Is.EqualTo("stopped"), "a caller that took the volume just before its rows were closed");

        disk.MakeRoom();
        await TestCluster.UntilAsync(() => gateway.Serves, "it serves again");
        for (var at = 0; at < acknowledged; at++)
            Assert.That(TestCluster.Get(gateway.Server.Serving!.Store, $"k{at}"), Is.EqualTo(Value(at)));
        await TestCluster.PutAsync(gateway.Server.Serving!.Store, "more", [1]);
    }

    private static byte[] Value(int at)
    {
        var value = new byte[100_000];
        new Random(at).NextBytes(value);
        return value;
    }
}
