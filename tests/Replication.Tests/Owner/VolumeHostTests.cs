using Gateway.Replication.Links;
using Gateway.Replication.Owner;
using Gateway.Replication.Owner.Replicas;
using Gateway.Replication.Owner.Upkeep;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Tests.Owner;

/// <summary>A volume on three nodes with disks of their own, and various failures.</summary>
[Parallelizable(ParallelScope.All), FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class VolumeHostTests : IAsyncDisposable
{
    private TestCluster _cluster = null!;

    [SetUp]
    public async Task SetUp()
    {
        _cluster = new TestCluster();
        await _cluster.StartNodesAsync();
    }

    public async ValueTask DisposeAsync() => await _cluster.DisposeAsync();

    [Test]
    public async Task What_was_written_is_there_after_a_clean_restart_that_waits_for_no_lease()
    {
        // This lease outlasts the time-out of OpenAsync, so the second owner can start only if it does not wait for it.
        static ReplicationOptions WithLongLease(ReplicationOptions options) => options with { LeaseMilliseconds = 60_000 };
        var host = await _cluster.OpenAsync(WithLongLease);
        await TestCluster.PutAsync(host.Store, "a", [1, 2, 3]);
        var (slice, bytes) = await TestCluster.WriteAsync(host.Store, 3_000_000, 1);
        await host.StopAsync();
        Assert.That(await host.Stopped, Is.EqualTo(JournalStop.Closed));

        var again = await _cluster.OpenAsync(WithLongLease);
        Assert.That(again.Store.Epoch, Is.EqualTo(2));
        Assert.That(TestCluster.Get(again.Store, "a"), Is.EqualTo(new byte[] { 1, 2, 3 }));
        await TestCluster.CheckAsync(again.Store, slice, bytes);
        Assert.That(await again.Store.ConfirmReadAsync(), Is.EqualTo(StoreOutcome.Ok));
        Assert.That(again.Status.State, Is.EqualTo("serving"));
    }

    [Test]
    public async Task A_stopped_node_stops_nobody_and_is_brought_level_when_it_is_back()
    {
        var host = await _cluster.OpenAsync();
        await TestCluster.WriteAsync(host.Store, 100_000, 1);
        await _cluster[1].StopAsync();
        var written = new List<(SliceRef Slice, byte[] Bytes)>();
        for (var seed = 2; seed < 8; seed++) written.Add(await TestCluster.WriteAsync(host.Store, 200_000, seed));
        await TestCluster.PutAsync(host.Store, "b", [4]);
        await TestCluster.UntilAsync(() => Node(host, 1).OwedSlices >= 6, "the slices are owed");
        foreach (var (slice, bytes) in written) await TestCluster.CheckAsync(host.Store, slice, bytes);
        await TestCluster.UntilAsync(() => OwedRows(host.Store) >= 6, "the ledger is in the rows");

        await _cluster[1].StartAsync();
        await TestCluster.UntilAsync(() => IsCaughtUp(host), "the node is level");
        await TestCluster.UntilAsync(() => OwedRows(host.Store) == 0, "the ledger is empty again");
        var verified = await host.VerifyAsync(null, default);
        Assert.That(verified.Differences, Is.Empty);
        Assert.That(verified.SlicesChecked, Is.EqualTo(7));
        Assert.That(verified.EntriesChecked, Is.GreaterThan(7));
    }

    [Test]
    public async Task What_a_node_lacks_is_known_and_copied_when_somebody_wants_it_now()
    {
        var host = await _cluster.OpenAsync();
        await _cluster[1].StopAsync();
        var slices = new List<SliceRef>();
        for (var seed = 0; seed < 5; seed++) slices.Add((await TestCluster.WriteAsync(host.Store, 100_000, seed)).Slice);
        await TestCluster.UntilAsync(() => host.Owed.Count == 5, "the slices are owed");
        Assert.That(host.Owed, Is.EquivalentTo(slices.Select(slice => new OwedCopy("n1", slice))));

        // The node is down, so nothing can be copied, and the call returns without waiting.
        await host.HealAsync(null, default);
        Assert.That(host.Owed, Has.Count.EqualTo(5));

        await _cluster[1].StartAsync();
        await TestCluster.UntilAsync(() => Node(host, 1).State == "up", "the node is back");
        await host.HealAsync(new HashSet<SliceId> { slices[4].Id }, default);
        Assert.That(host.Owed.Select(copy => copy.Slice), Has.None.EqualTo(slices[4]));
        await host.HealAsync(null, default);
        Assert.That(host.Owed, Is.Empty);
    }

    [Test]
    public async Task An_emptied_node_is_filled_again()
    {
        var host = await _cluster.OpenAsync();
        var written = new List<(SliceRef Slice, byte[] Bytes)>();
        for (var seed = 0; seed < 5; seed++) written.Add(await TestCluster.WriteAsync(host.Store, 150_000, seed));
        await _cluster[2].StopAsync();
        _cluster[2].Empty();
        await _cluster[2].StartAsync();
        await TestCluster.PutAsync(host.Store, "c", [5]);
        await TestCluster.UntilAsync(() => IsCaughtUp(host) && Node(host, 2).SliceCount == 5, "the node is full again");
        var verified = await host.VerifyAsync(null, default);
        Assert.That(verified.Differences, Is.Empty);

        // The emptied node counts as a member again: together with one other node it is enough for the volume.
        await _cluster[0].StopAsync();
        await TestCluster.PutAsync(host.Store, "d", [6]);
        foreach (var (slice, bytes) in written) await TestCluster.CheckAsync(host.Store, slice, bytes);
    }

    [Test]
    public async Task Only_a_start_that_rebuilds_the_rows_logs_it_with_the_reason()
    {
        var log = new TestLog(records: true);
        await StartAndStopAsync();
        await StartAndStopAsync();
        File.Delete(Path.Combine(_cluster.RowsDirectory, "mark"));
        await StartAndStopAsync();
        _cluster.LoseRows();
        await StartAndStopAsync();
        Assert.That(log.Recorded.Where(line => line.Contains("rebuilding")), Is.EqualTo(
        [
            "Volume files: rebuilding the rows from the nodes, because they were not closed cleanly.",
            "Volume files: rebuilding the rows from the nodes, because this gateway has none.",
        ]));

        async Task StartAndStopAsync() => await (await _cluster.OpenAsync(loggers: log)).StopAsync();
    }

    [Test]
    public async Task A_second_owner_fences_the_first()
    {
        var first = await _cluster.OpenAsync();
        await TestCluster.PutAsync(first.Store, "a", [1]);
        _cluster.LoseRows();
        var second = await _cluster.OpenAsync();
        Assert.That(await first.Stopped.WaitAsync(TimeSpan.FromSeconds(30)), Is.EqualTo(JournalStop.Fenced));
        Assert.That(
            await first.Store.ExecuteAsync(new TestCluster.PutRow("x", [9])), Is.EqualTo(StoreOutcome.Unavailable));
        Assert.That(await first.Store.ConfirmReadAsync(), Is.EqualTo(StoreOutcome.Unavailable));
        Assert.That((await first.Store.WriteSliceAsync(new byte[100])).Outcome, Is.EqualTo(StoreOutcome.Unavailable));
        Assert.That(TestCluster.Get(second.Store, "a"), Is.EqualTo(new byte[] { 1 }));
        Assert.That(TestCluster.Get(second.Store, "x"), Is.Null);
        await TestCluster.PutAsync(second.Store, "b", [2]);
    }

    [Test]
    public async Task Without_a_majority_nothing_is_acknowledged_and_with_it_all_goes_on()
    {
        var host = await _cluster.OpenAsync(options => options with { SliceWriteTimeout = TimeSpan.FromSeconds(10) });
        await TestCluster.PutAsync(host.Store, "a", [1]);
        await _cluster[0].StopAsync();
        await _cluster[1].StopAsync();
        var row = host.Store.ExecuteAsync(new TestCluster.PutRow("b", [2])).AsTask();
        var slice = host.Store.WriteSliceAsync(new byte[1000]).AsTask();
        await TestCluster.UntilAsync(() => host.Status.State == "waiting", "the lease runs out");
        Assert.That(row.IsCompleted || slice.IsCompleted, Is.False);
        await _cluster[0].StartAsync();
        Assert.That(await row, Is.EqualTo(StoreOutcome.Ok));
        Assert.That((await slice).Outcome, Is.EqualTo(StoreOutcome.Ok));
        Assert.That(await host.Store.ConfirmReadAsync(), Is.EqualTo(StoreOutcome.Ok));
    }

    [Test]
    public async Task Verify_finds_a_planted_difference_and_heal_mends_it_after_the_next_comparison()
    {
        var host = await _cluster.OpenAsync();
        var (slice, bytes) = await TestCluster.WriteAsync(host.Store, 70_000, 1);
        var volume = (await new Gateway.Replication.Control.VolumeRecords(_cluster.Control)
            .ReadAsync("files", default))!.Record.VolumeId;
        await TestCluster.UntilAsync(() => IsCaughtUp(host) && host.Status.Nodes.All(node => node.SliceCount == 1), "all nodes have it");
        await _cluster[1].Requests.DiscardSlicesAsync(
            new DiscardSlicesRequest(volume, host.Store.Epoch, new[] { slice.Id }), default);
        var verified = await host.VerifyAsync(null, default);
        Assert.That(
            verified.Differences, Is.EqualTo(new[] { new VerifyDifference("n1", $"slice {slice.Id}", "is missing") }));
        Assert.That((await host.VerifyAsync([slice], default)).Clean, Is.False);
        await TestCluster.CheckAsync(host.Store, slice, bytes);
    }

    [Test]
    public async Task Freed_slices_leave_the_nodes()
    {
        var host = await _cluster.OpenAsync(options => options with { DiscardDelay = TimeSpan.FromMilliseconds(10) });
        var (slice, _) = await TestCluster.WriteAsync(host.Store, 70_000, 1);
        await TestCluster.UntilAsync(() => host.Status.Nodes.All(node => node.SliceCount == 1), "all nodes have it");
        Assert.That(await host.Store.ExecuteAsync(new TestCluster.Free(slice)), Is.EqualTo(StoreOutcome.Ok));
        await TestCluster.UntilAsync(() => host.Status.Nodes.All(node => node.SliceCount == 0), "no node has it");
    }

    [Test]
    public async Task Orphans_of_an_earlier_owner_are_freed()
    {
        var host = await _cluster.OpenAsync();
        Assert.That((await host.Store.WriteSliceAsync(new byte[5000])).Outcome, Is.EqualTo(StoreOutcome.Ok));
        var (kept, bytes) = await TestCluster.WriteAsync(host.Store, 6000, 1);
        await host.StopAsync();

        var next = await _cluster.OpenAsync();
        await TestCluster.UntilAsync(() => next.Status.Nodes.All(node => node.SliceCount == 1), "the orphan is gone");
        Assert.That(next.Status.OrphansFreed, Is.EqualTo(3));
        await TestCluster.CheckAsync(next.Store, kept, bytes);
    }

    [Test]
    public async Task A_slice_of_this_owner_stays_although_nothing_refers_to_it_yet()
    {
        var host = await _cluster.OpenAsync(options => options with { DiscardDelay = TimeSpan.FromMilliseconds(10) });
        await TestCluster.UntilAsync(() => host.Status.Nodes.All(node => node.State == "up"), "all nodes are up");
        var waiting = (await host.Store.WriteSliceAsync(new byte[5000])).Slice;
        var (deleted, _) = await TestCluster.WriteAsync(host.Store, 6000, 1);
        await TestCluster.UntilAsync(() => host.Status.Nodes.All(node => node.SliceCount == 2), "all nodes have both");
        await _cluster[0].StopAsync();
        Assert.That(await host.Store.ExecuteAsync(new TestCluster.Free(deleted)), Is.EqualTo(StoreOutcome.Ok));
        await TestCluster.UntilAsync(() => Node(host, 1).SliceCount == 1, "the discard is sent");

        await _cluster[0].StartAsync();
        await TestCluster.UntilAsync(() => host.Status.OrphansFreed > 0 && Node(host, 0).SliceCount == 1, "the node drops what was deleted meanwhile");
        Assert.That(await host.Store.ExecuteAsync(new TestCluster.ReferTo(waiting)), Is.EqualTo(StoreOutcome.Ok));
        Assert.That((await host.VerifyAsync([waiting], default)).Differences, Is.Empty);
    }

    [Test]
    public async Task A_damaged_copy_is_answered_from_another_node_and_repaired()
    {
        var host = await _cluster.OpenAsync();
        var written = new List<(SliceRef Slice, byte[] Bytes)>();
        for (var seed = 0; seed < 6; seed++) written.Add(await TestCluster.WriteToAllAsync(host, 300_000, seed));
        await host.StopAsync();
        await _cluster[0].StopAsync();
        NodeFiles.FlipInside(_cluster[0].DataDirectory, written[3].Bytes.AsSpan(100_000, 64));
        await _cluster[0].StartAsync();

        var again = await _cluster.OpenAsync();
        for (var round = 0; round < 2; round++)
        {
            foreach (var (slice, bytes) in written) await TestCluster.CheckAsync(again.Store, slice, bytes);
        }

        await again.ScrubAsync(default);
        await TestCluster.UntilAsync(
            () => Node(again, 0) is { DamageFound: >= 1, DamageRepaired: >= 1 } && IsCaughtUp(again), "it is repaired");
        Assert.That((await again.VerifyAsync(null, default)).Differences, Is.Empty);
    }

    [Test]
    public async Task What_verification_finds_is_repaired()
    {
        var host = await _cluster.OpenAsync();
        var (slice, bytes) = await TestCluster.WriteAsync(host.Store, 300_000, 1);
        await TestCluster.UntilAsync(() => host.Status.Nodes.All(node => node.SliceCount == 1), "all nodes have it");
        NodeFiles.FlipInside(_cluster[0].DataDirectory, bytes.AsSpan(100_000, 64), "slices-*");

        var difference = (await host.VerifyAsync(null, default)).Differences.Single();
        Assert.That((difference.Node, difference.What), Is.EqualTo(("n0", $"slice {slice.Id}")));
        await TestCluster.UntilAsync(() => Node(host, 0) is { DamageFound: >= 1, DamageRepaired: >= 1 } && IsCaughtUp(host), "it is repaired");
        Assert.That((await host.VerifyAsync(null, default)).Differences, Is.Empty);
    }

    [Test]
    public async Task Lost_rows_are_rebuilt_from_checkpoint_and_journal()
    {
        var host = await _cluster.OpenAsync();
        for (var at = 0; at < 50; at++) await TestCluster.PutAsync(host.Store, $"k{at}", [(byte)at]);
        Assert.That(await host.CheckpointAsync());
        await TestCluster.PutAsync(host.Store, "between", [1]);
        Assert.That(await host.CheckpointAsync());
        await TestCluster.PutAsync(host.Store, "after", [2]);
        Assert.That(await host.CheckpointAsync());
        await TestCluster.PutAsync(host.Store, "last", [3]);
        await host.StopAsync();

        _cluster.LoseRows();
        var again = await _cluster.OpenAsync();
        for (var at = 0; at < 50; at++)
            Assert.That(TestCluster.Get(again.Store, $"k{at}"), Is.EqualTo(new[] { (byte)at }));
        Assert.That(TestCluster.Get(again.Store, "between"), Is.EqualTo(new byte[] { 1 }));
        Assert.That(TestCluster.Get(again.Store, "after"), Is.EqualTo(new byte[] { 2 }));
        Assert.That(TestCluster.Get(again.Store, "last"), Is.EqualTo(new byte[] { 3 }));
        Assert.That((await again.VerifyAsync(null, default)).Differences, Is.Empty);
    }

    [Test]
    public async Task Verification_waits_for_a_node_that_is_still_being_connected()
    {
        await (await _cluster.OpenAsync()).StopAsync();
        var connects = new TaskCompletionSource();
        var host = await _cluster.OpenAsync(options => options with
        {
            Nodes = [options.Nodes[0] with { Connector = new LateConnector(options.Nodes[0].Connector, connects.Task) }, .. options.Nodes.Skip(1)],
        });

        var verifying = host.VerifyAsync([], default);
        Assert.That(verifying.IsCompleted, Is.False);
        connects.SetResult();
        Assert.That((await verifying).Differences, Is.Empty);
    }

    private static NodeStanding Node(VolumeHost host, int node) => host.Status.Nodes[node];

    private static bool IsCaughtUp(VolumeHost host)
    {
        var status = host.Status;
        return status.Nodes.All(node =>
            node.State == "up" && node.OwedSlices == 0 && node.MatchIndex >= status.CommitIndex);
    }

    private static int OwedRows(IVolumeStore store)
    {
        using var snapshot = store.OpenSnapshot();
        return SystemRows.ReadOwed(snapshot, 1000).Count;
    }

    private sealed class LateConnector(INodeConnector inner, Task connects) : INodeConnector
    {
        public string Address => inner.Address;

        public async ValueTask<IFrameTransport> ConnectAsync(NodeLinkOptions link, CancellationToken cancellation)
        {
            await connects.WaitAsync(cancellation);
            return await inner.ConnectAsync(link, cancellation);
        }
    }
}
