using Gateway.Replication.Slices;

namespace Gateway.Replication.Tests.Owner.Spreading;

/// <summary>What the owner reports while a node is away, and just after it is back.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class StandingTests
{
    [Test]
    public async Task While_a_node_is_away_only_what_fits_on_the_others_is_available()
    {
        const long smallBytes = 8 << 20, largeBytes = 400 << 20;
        await using var volume = await SpreadVolume.StartAsync(3, largeBytes);
        volume["n2"].CapacityBytes = smallBytes;
        await volume.ProtectAsync("2+1");
        await volume.UntilAsync(() => volume.Host.Status.Space.AvailableBytes is > largeBytes / 2 and <= largeBytes + smallBytes, "two copies fit on the large nodes");

        await volume.NodeOf("n1").StopAsync();
        await volume.UntilAsync(() => volume.Host.Status.Space.AvailableBytes is > 0 and <= smallBytes, "the small node decides");

        await volume.NodeOf("n0").StopAsync();
        await volume.UntilAsync(() => volume.Host.Status.Space.AvailableBytes > largeBytes / 2, "without a majority, writes wait and are not refused");
    }

    [Test]
    public async Task A_node_that_came_back_is_unchecked_until_its_slices_are_compared()
    {
        await using var volume = await SpreadVolume.StartAsync(3);
        await volume.WriteAsync(2);
        await TestCluster.UntilAsync(() => volume.Host.Status.Nodes.All(node => node is { IsUnchecked: false, IsBehind: false }), "all nodes are compared");

        var (asked, answered) = (new TaskCompletionSource(), new TaskCompletionSource());
        await volume.NodeOf("n1").StopAsync();
        await TestCluster.UntilAsync(() => volume.Host.Status.Nodes[1].IsBehind, "the end of its log is unknown");
        volume.NodeOf("n1").Through = requests => new HeldNode(requests) { Before = HoldAsync };
        await volume.NodeOf("n1").StartAsync();
        await asked.Task;
        await TestCluster.UntilAsync(() => volume.Host.Status.Nodes[1] is { State: "up", IsBehind: false }, "its journal is level");
        Assert.That(volume.Host.Status.Nodes[1].IsUnchecked);

        answered.SetResult();
        await TestCluster.UntilAsync(() => !volume.Host.Status.Nodes[1].IsUnchecked, "it is compared");

        Task HoldAsync(string request, SliceId slice)
        {
            if (request != "list") return Task.CompletedTask;
            asked.TrySetResult();
            return answered.Task;
        }
    }
}
