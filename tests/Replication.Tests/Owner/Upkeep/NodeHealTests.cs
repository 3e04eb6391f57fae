using Gateway.Replication.Owner;
using Gateway.Replication.Owner.Members;
using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Store;
using Gateway.Replication.Tests.Owner.Spreading;

namespace Gateway.Replication.Tests.Owner.Upkeep;

/// <summary>Nodes that lack many times what their ledger holds.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class NodeHealTests
{
    private const int Ledger = 64, SliceBytes = 1000;

    [Test]
    public async Task A_refill_counts_all_that_is_left_and_compares_no_slice_more_than_twice([Values(100, 1000)] int slices)
    {
        await using var cluster = new TestCluster();
        await cluster.StartNodesAsync();
        var host = await OpenAsync(cluster, 3);
        await WriteAsync(host, slices);
        await UntilHealedAsync(host);
        await cluster[2].StopAsync();
        foreach (var file in Directory.GetFiles(cluster[2].DataDirectory, "slices-*")) File.Delete(file);
        var (before, gate, writes) = (host.Status.ComparedSlices, new TaskCompletionSource(), 0);
        HeldNode? held = null;

        // No write is answered until 32 have arrived. If that began within a batch, the rest of it would wait for a timeout.
        cluster[2].Through = requests => held = new HeldNode(requests)
        {
            IsFull = true,
            Before = (request, _) => request != "write" || Interlocked.Increment(ref writes) >= 32 && gate.TrySetResult() ? Task.CompletedTask : gate.Task,
        };
        await cluster[2].StartAsync();

        await TestCluster.UntilAsync(() => host.Status.Nodes[2] is { IsUnchecked: false, OwedSlices: > 0 }, "the node is compared");
        Assert.That((host.Status.Nodes[2].OwedSlices, host.Status.Nodes[2].OwedBytes), Is.EqualTo((slices, slices * SliceBytes)));

        held!.IsFull = false;
        await UntilHealedAsync(host);
        Assert.That(host.Status.ComparedSlices - before, Is.InRange(slices, 2 * slices));
        await VerifyAsync(host);
    }

    [Test, Category("Slow")]
    public async Task More_lost_slices_than_the_ledger_holds_do_not_stop_a_refill()
    {
        await using var cluster = new TestCluster();
        await cluster.StartNodesAsync();
        var host = await OpenAsync(cluster, 3);
        await WriteAsync(host, 2 * Ledger);
        await host.StopAsync();
        foreach (var node in cluster.Nodes)
        {
            await node.StopAsync();
            foreach (var file in Directory.GetFiles(node.DataDirectory, "slices-*")) File.Delete(file);
            if (node != cluster[2]) await node.StartAsync();
        }

        host = await OpenAsync(cluster, 3);
        await WriteAsync(host, 3 * Ledger);
        await cluster[2].StartAsync();

        await TestCluster.UntilAsync(() => host.Status.Nodes[2] is { SliceCount: 3 * Ledger, OwedSlices: >= 2 * Ledger }, "it has the others, and the lost ones stay owed");
    }

    [Test]
    public async Task A_node_that_is_away_is_owed_more_than_its_ledger_holds()
    {
        await using var cluster = new TestCluster();
        await cluster.StartNodesAsync();
        var host = await OpenAsync(cluster, 3);
        await cluster[2].StopAsync();
        await WriteAsync(host, 10 * Ledger);
        await TestCluster.UntilAsync(() => host.Status.Nodes[2].OwedSlices == 10 * Ledger, "all slices are counted");

        await cluster[2].StartAsync();
        await UntilHealedAsync(host);
        await VerifyAsync(host);
    }

    [Test, Category("Slow")]
    public async Task A_node_that_is_too_slow_for_a_discard_frees_the_slice_later()
    {
        await using var cluster = new TestCluster(nodes: 1);
        var discards = 0;
        cluster[0].Through = requests => new HeldNode(requests)
        {
            Before = (request, _) => request == "discard" && Interlocked.Increment(ref discards) == 1 ? Task.Delay(Timeout.Infinite) : Task.CompletedTask,
        };
        await cluster.StartNodesAsync();
        var host = await cluster.OpenAsync(options => options with { DiscardDelay = TimeSpan.FromMilliseconds(10) });
        await UntilHealedAsync(host);
        var (slice, _) = await TestCluster.WriteAsync(host.Store, SliceBytes, 1);
        await TestCluster.UntilAsync(() => host.Status.Nodes[0].SliceCount == 1, "the node has it");
        var compared = host.Status.ComparedSlices;
        await TestCluster.WriteAsync(host.Store, SliceBytes, 2);
        await host.Store.ExecuteAsync(new TestCluster.Free(slice));

        await TestCluster.UntilAsync(() => host.Status.OrphansFreed == 1, "the slice is freed");
        Assert.That(host.Status.ComparedSlices, Is.EqualTo(compared), "the link has stayed up");
    }

    [Test, Category("Slow")]
    public async Task An_old_member_does_not_leave_while_the_comparison_of_the_new_one_is_paused()
    {
        await using var cluster = new TestCluster(nodes: 2);
        var (writes, refusals, isPaused) = (0, 0, true);
        cluster[1].Through = requests => new HeldNode(requests)
        {
            Before = (request, _) => Task.FromResult(request == "write" ? Interlocked.Increment(ref writes) : 0),
            FailsToList = from => Volatile.Read(ref isPaused) && Volatile.Read(ref writes) > 2 * Ledger && from != default && Interlocked.Increment(ref refusals) > 0,
        };
        await cluster.StartNodesAsync();
        var host = await OpenAsync(cluster, 1);
        await WriteAsync(host, 10 * Ledger);
        await host.StopAsync();
        host = await OpenAsync(cluster, 1);

        Assert.That(await host.ChangeMembersAsync(new MemberRequest { Joins = "n1", Leaves = "n0" }, default), Is.Null);
        await TestCluster.UntilAsync(() => Volatile.Read(ref refusals) > 3 && host.Owed.Count == 0, "the ledger has been empty for several turns");
        await TestCluster.UntilAsync(() => host.Status.Change?.Reason.StartsWith("n1 lacks", StringComparison.Ordinal) == true, "the change still waits");

        Volatile.Write(ref isPaused, false);
        await TestCluster.UntilAsync(() => host.Status.Change is null, "the change ends");
        await VerifyAsync(host);
    }

    [Test]
    public async Task A_change_of_members_copies_slices_that_have_no_entry_yet_and_only_to_the_node_that_lacks_them([Values(Ledger / 2, 3 * Ledger)] int slices)
    {
        await using var cluster = new TestCluster(nodes: 3);
        await cluster.StartNodesAsync();
        var host = await OpenAsync(cluster, 2);
        for (var written = 0; written < slices; written += 2)
        {
            await TestCluster.WriteAsync(host.Store, SliceBytes, written);
            Assert.That((await host.Store.WriteSliceAsync(new byte[SliceBytes], null, 0)).Outcome, Is.EqualTo(StoreOutcome.Ok));
        }

        Assert.That(await host.ChangeMembersAsync(new MemberRequest { Joins = "n2", Leaves = "n0" }, default), Is.Null);
        await TestCluster.UntilAsync(() => host.Status.Change is null, "the change ends");

        await TestCluster.UntilAsync(() => host.Status.Nodes.All(node => node.SliceCount == slices), "both members have all slices");
        Assert.That(host.Status.HealedSlices, Is.EqualTo(slices));
    }

    [Test]
    public async Task The_pieces_of_a_coded_volume_are_refilled_in_pages()
    {
        await using var volume = await SpreadVolume.StartAsync(4);
        await volume.GrowAsync(4);
        await volume.WriteAsync(80, 70_000);
        volume.OwedSlicesMax = 8;
        await volume.ReopenAsync();
        await volume.ProtectAsync("2+2");
        await volume.SettleAsync("2+2");
        await volume.NodeOf("n3").StopAsync();
        foreach (var file in Directory.GetFiles(volume.NodeOf("n3").DataDirectory, "slices-*")) File.Delete(file);

        await volume.NodeOf("n3").StartAsync();
        await volume.UntilAsync(() => volume.ConditionOf("n3").SliceCount == 80, "the node has its pieces");
        await volume.VerifyAsync();
    }

    private static Task<VolumeHost> OpenAsync(TestCluster cluster, int members) => cluster.OpenAsync(options =>
        options with { Nodes = [.. options.Nodes.Take(members)], Resolver = new GivenNodes(options.Nodes), OwedSlicesMax = Ledger });

    private static Task WriteAsync(VolumeHost host, int slices) => Parallel.ForAsync(
        0, slices, new ParallelOptions { MaxDegreeOfParallelism = 32 }, async (seed, _) => await TestCluster.WriteAsync(host.Store, SliceBytes, seed));

    private static Task UntilHealedAsync(VolumeHost host) => TestCluster.UntilAsync(() => host.Status.Nodes.All(IsHealed), "nothing is owed");

    private static bool IsHealed(NodeStanding node) => node is { State: "up", IsUnchecked: false, OwedSlices: 0, PendingBytes: 0 };

    private static async Task VerifyAsync(VolumeHost host) =>
        Assert.That((await host.VerifyAsync(null, default)).Differences.Where(one => one.What.StartsWith("slice", StringComparison.Ordinal)), Is.Empty);
}
