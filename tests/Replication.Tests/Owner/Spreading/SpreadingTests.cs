using Gateway.Replication.Owner.Members;
using Gateway.Replication.Owner.Spreading;
using Gateway.Replication.Store;
using Gateway.Replication.Trays;

namespace Gateway.Replication.Tests.Owner.Spreading;

/// <summary>Volumes with trays of copies, on nodes with real disks.</summary>
[Parallelizable(ParallelScope.All)]
[Category("Slow")]
public sealed class SpreadingTests
{
    [Test]
    public async Task New_content_goes_to_three_of_six_nodes_and_survives_the_loss_of_the_rows()
    {
        await using var volume = await SpreadVolume.StartAsync(6);
        await volume.GrowAsync(6);
        await volume.WriteAsync(40);
        await volume.UntilNothingIsWastedAsync();

        Assert.That(volume.Host.Status.Nodes.Select(node => node.SliceBytes), Is.All.Positive.And.All.LessThan(volume.ContentBytes));
        Assert.That(volume.Host.Status.Nodes.Count(node => node is { IsNonVoting: true, IsLearner: false, State: "up" }), Is.EqualTo(3));
        Assert.That((volume.Status.Domain, volume.Status.Survives, volume.Status.JournalSurvives), Is.EqualTo((FailureDomain.Host, 2, 1)));
        for (var at = 0; at < 3; at++)
        {
            await volume.WriteAsync(1);
            await TestCluster.UntilAsync(volume.Host.CheckpointAsync, "a checkpoint is written");
        }

        volume.Cluster.LoseRows();
        await volume.CheckAsync();
        await volume.VerifyAsync();
    }

    [Test]
    public async Task Six_full_nodes_get_three_more_while_a_client_writes()
    {
        const long capacity = 40 << 20;
        await using var volume = await SpreadVolume.StartAsync(9, capacity);
        await volume.GrowAsync(6);
        await volume.UntilAsync(() => volume.Host.Store.Space.TotalBytes > 1.9 * capacity, "six nodes hold twice as much as three");
        while (volume.ContentBytes * 3 < 0.85 * 6 * capacity) await volume.WriteAsync(1, 1 << 20);

        var writing = volume.WriteAsync(10);
        await volume.GrowAsync(9);
        await writing;
        await volume.UntilAsync(() => volume.Host.Store.Space.TotalBytes > 2.8 * capacity, "the space of the new nodes counts");
        await volume.WriteAsync(10, 1 << 20);
        await volume.VerifyAsync();
        await volume.CheckAsync();
    }

    [Test]
    public async Task Content_moves_to_a_new_node_until_the_nodes_are_evenly_filled()
    {
        const long capacity = 40 << 20;
        await using var volume = await SpreadVolume.StartAsync(4, capacity);
        await volume.GrowAsync(3);
        await volume.WriteAsync(20, 1 << 20);
        await volume.GrowAsync(4);

        await volume.UntilAsync(
            () => volume.Host.Status.Nodes.Select(node => node.SliceBytes).ToList() is var used && used.Max() - used.Min() < 0.15 * capacity, "they are even");
        await volume.UntilNothingIsWastedAsync();
        await volume.CheckAsync();
    }

    [Test]
    public async Task Full_nodes_refuse_content_and_take_it_again_after_a_deletion()
    {
        await using var volume = await SpreadVolume.StartAsync(4, 16 << 20);
        await volume.GrowAsync(4);
        await volume.WriteAsync(8, 1 << 20);
        foreach (var node in volume.Cluster.Nodes) volume[node.Name].IsFull = true;
        Assert.That((await volume.Host.Store.WriteSliceAsync(new byte[100_000])).Outcome, Is.EqualTo(StoreOutcome.NoSpace));

        await volume.FreeAsync(8);
        foreach (var node in volume.Cluster.Nodes) volume[node.Name].IsFull = false;
        await volume.UntilAsync(() => volume.StoredBytes == 0 && volume.Host.Store.Space.AvailableBytes > 16 << 20, "the space is back");
        await volume.WriteAsync(2);
    }

    [Test]
    public async Task A_slice_whose_nodes_hang_is_written_to_others()
    {
        await using var volume = await SpreadVolume.StartAsync(6);
        await volume.GrowAsync(6);
        var hanging = new TaskCompletionSource();
        foreach (var node in new[] { "n3", "n4", "n5" }) volume[node].Gate = hanging.Task;

        await volume.WriteAsync(12);
        hanging.SetResult();
        await volume.VerifyAsync();
        await volume.CheckAsync();
        await volume.UntilNothingIsWastedAsync();
    }

    [TestCase("n4")]
    [TestCase("n1")]
    public async Task A_removed_node_gives_away_its_content_and_its_vote(string node)
    {
        await using var volume = await SpreadVolume.StartAsync(5);
        await volume.WriteAsync(5);
        await volume.GrowAsync(5);
        await volume.WriteAsync(20);

        Assert.That(await volume.Host.ChangeMembersAsync(new MemberRequest { Leaves = node }, default), Is.Null);
        await volume.WriteAsync(5);
        await volume.UntilAsync(() => volume.Host.Status.Nodes.All(other => other.Node != node), "it has left");

        Assert.That(volume.Host.Owned.Record.AllNodes(), Is.EquivalentTo(volume.Cluster.Nodes.Select(other => other.Name).Except([node])));
        Assert.That(volume.Host.Owned.Record.Members, Has.Count.EqualTo(3));
        await volume.NodeOf(node).StopAsync();
        await volume.VerifyAsync();
        await volume.CheckAsync();
    }

    [Test]
    public async Task A_drained_voter_stays_empty_until_the_drain_is_cancelled()
    {
        await using var volume = await SpreadVolume.StartAsync(4);
        await volume.GrowAsync(4);
        await volume.WriteAsync(15);

        await volume.LeaveAsync("n0", StorageState.Draining);
        await volume.UntilAsync(() => volume.Status.Nodes[0] is { Votes: false, Trays: 0, Facts.UsedBytes: 0 }, "it is drained");
        Assert.That(await volume.TryAsync(new LayoutRequest { Leaves = [("n1", StorageState.Draining)] }), Is.EqualTo("n1 cannot leave: 3 copies need 3 hosts, and the volume would have 2"));

        Assert.That(await volume.Host.ChangeMembersAsync(new MemberRequest { Cancels = true }, default), Is.Null);
        await TestCluster.UntilAsync(
            async () =>
            {
                await volume.WriteAsync(3);
                return volume.Status.Nodes[0].Trays > 0;
            },
            "it gets content again");
        await volume.CheckAsync();
    }

    [TestCase("n0", true)]
    [TestCase("n4", true)]
    [TestCase("n4", false)]
    public async Task The_content_of_a_dead_node_is_rebuilt_elsewhere(string node, bool isSaidToBeLost)
    {
        await using var volume = await SpreadVolume.StartAsync(5);
        if (!isSaidToBeLost) volume.RebuildAfter = TimeSpan.FromSeconds(2);
        await volume.ReopenAsync();
        await volume.GrowAsync(5);
        await volume.WriteAsync(25);
        await volume.UntilNothingIsWastedAsync();

        await volume.NodeOf(node).StopAsync();
        await volume.WriteAsync(5);
        if (isSaidToBeLost) await volume.LeaveAsync(node, StorageState.Lost);
        await volume.UntilAsync(
            () => volume.Status is { Survives: 2, JournalSurvives: 1, Work: null } status && status.Nodes.All(other => other.Facts.Name != node || !isSaidToBeLost && other.Trays == 0),
            "it is rebuilt");
        volume.RebuildAfter = TimeSpan.FromHours(1);
        await volume.CheckAsync();

        if (isSaidToBeLost) return;
        await volume.NodeOf(node).StartAsync();
        await volume.UntilAsync(() => volume.ConditionOf(node).SliceCount == 0, "it has dropped what it had");
    }

    [Test]
    public async Task Nothing_is_rebuilt_while_more_hosts_are_away_than_the_protection_covers()
    {
        await using var volume = await SpreadVolume.StartAsync(6);
        await volume.GrowAsync(6);
        await volume.WriteAsync(10);
        await volume.Host.StopAsync();
        foreach (var node in volume.Cluster.Nodes.Skip(3)) await node.StopAsync();
        volume.RebuildAfter = TimeSpan.Zero;
        await volume.OpenAsync();

        await volume.UntilAsync(() => volume.Status.Warnings.Contains("3 of 6 nodes are away: nothing is rebuilt until they return or are said to be lost"), "it says so");
        Assert.That(volume.Status.Work, Is.Null);
        await volume.WriteAsync(3);
    }

    [Test]
    public async Task The_number_of_voters_follows_the_layout()
    {
        await using var volume = await SpreadVolume.StartAsync(5);
        await volume.GrowAsync(5);
        await volume.WriteAsync(10);
        foreach (var voters in new[] { 5, 3 })
        {
            await volume.ChangeAsync(new LayoutRequest { Voters = voters });
            await volume.UntilAsync(() => volume.Host.Owned.Record is { IsJoint: false } record && record.Members.Count == voters, $"{voters} vote");
            await volume.WriteAsync(5);
        }

        await volume.VerifyAsync();
        await volume.CheckAsync();
    }

    [Test]
    public async Task A_slice_that_is_referred_to_only_after_its_tray_has_moved_is_there()
    {
        await using var volume = await SpreadVolume.StartAsync(6);
        await volume.GrowAsync(6);
        var bytes = new byte[300_000];
        new Random(1).NextBytes(bytes);
        var slice = (await volume.Host.Store.WriteSliceAsync(bytes)).Slice;

        await volume.ProtectAsync("4+2");
        await volume.UntilAsync(() => volume.Host.Owned.NodesOf(slice.Id).DataColumns == 4, "it is coded");
        Assert.That(await volume.Host.Store.ExecuteAsync(new TestCluster.ReferTo(slice)), Is.EqualTo(StoreOutcome.Ok));
        await TestCluster.CheckAsync(volume.Host.Store, slice, bytes);
    }

    [Test]
    public async Task A_node_that_was_down_drops_what_was_deleted_meanwhile_within_the_epoch()
    {
        await using var volume = await SpreadVolume.StartAsync(4);
        await volume.GrowAsync(4);
        await volume.WriteAsync(20);
        await volume.NodeOf("n3").StopAsync();
        await volume.FreeAsync(20);
        await volume.UntilAsync(() => volume.StoredBytes == 0, "the others have dropped it");

        await volume.NodeOf("n3").StartAsync();
        await volume.UntilAsync(() => volume.ConditionOf("n3").SliceCount == 0, "it has too");
    }
}
