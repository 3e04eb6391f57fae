using Gateway.Replication.Owner.Members;
using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Quorum;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.Replication.Tests.Owner.Members;

/// <summary>Changes the members of volumes while clients write, on nodes with real disks.</summary>
[Parallelizable(ParallelScope.All), FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Category("Slow")]
public sealed class MembershipChangeTests : IAsyncDisposable
{
    private readonly List<(SliceRef Slice, byte[] Bytes)> _written = [];
    private TestCluster _cluster = null!;
    private int _seed;

    [SetUp]
    public async Task SetUp()
    {
        _cluster = new TestCluster(nodes: 5);
        await _cluster.StartNodesAsync();
        _written.Clear();
        _seed = 0;
    }

    public async ValueTask DisposeAsync() => await _cluster.DisposeAsync();

    [Test]
    public async Task One_member_becomes_five_and_three_again_while_the_volume_is_written()
    {
        var host = await OpenAsync(1);
        using var stop = new CancellationTokenSource();
        var writing = WriteUntilAsync(host.Store, stop.Token);
        for (var joining = 1; joining < 5; joining++) await ChangeAsync(host, joins: $"n{joining}");
        Assert.That(Members(host), Is.EqualTo(new[] { "n0", "n1", "n2", "n3", "n4" }));
        await ChangeAsync(host, leaves: "n0");
        await ChangeAsync(host, leaves: "n2");
        await stop.CancelAsync();
        await writing;

        Assert.That(Members(host), Is.EqualTo(new[] { "n1", "n3", "n4" }));
        Assert.That(_written, Has.Count.GreaterThan(10));
        await CheckAsync(host);

        // Nodes that have left are no longer needed, and they were told so.
        await _cluster[0].StopAsync();
        await _cluster[2].StopAsync();
        await CheckAsync(host);
    }

    [Test]
    public async Task A_dead_member_is_replaced()
    {
        var host = await OpenAsync(3);
        await WriteAsync(host.Store);
        await _cluster[2].StopAsync();
        await WriteAsync(host.Store);
        await ChangeAsync(host, joins: "n3", leaves: "n2");
        await CheckAsync(host);

        // The new member has everything, so another member may be lost.
        await _cluster[1].StopAsync();
        await WriteAsync(host.Store);
        foreach (var (slice, bytes) in _written) await TestCluster.CheckAsync(host.Store, slice, bytes);
    }

    [Test]
    public async Task Another_owner_goes_on_where_the_first_one_was()
    {
        // Both new members are needed, so the change cannot end while n3 hangs.
        var first = await OpenAsync(2);
        for (var slice = 0; slice < 4; slice++) await WriteAsync(first.Store);
        var (hangs, heldUp) = (new TaskCompletionSource(), new TaskCompletionSource());
        await _cluster[3].StopAsync();
        _cluster[3].Through = requests => new HeldNode(requests) { Gate = hangs.Task, HeldUp = heldUp };
        await _cluster[3].StartAsync();
        Assert.That(await first.ChangeMembersAsync(new MemberRequest { Joins = "n3", Leaves = "n0" }, default), Is.Null);
        await heldUp.Task.WaitAsync(TimeSpan.FromSeconds(60));
        await TestCluster.UntilAsync(() => first.Status.Change?.Phase == "copying", "only the slices are missing");
        Assert.That(first.Status.Change?.BytesLeft, Is.Positive);

        // The first owner does not notice the second one until it is fenced.
        _cluster.LoseRows();
        var second = await OpenAsync(2);
        await TestCluster.UntilAsync(() => second.Status.Change is not null, "it has read the record");
        Assert.That(second.Status.Change?.Members, Is.EqualTo(new[] { "n1", "n3" }));
        hangs.SetResult();
        await TestCluster.UntilAsync(() => second.Status.Change is null, "the change is finished");
        Assert.That(Members(second), Is.EqualTo(new[] { "n1", "n3" }));
        await CheckAsync(second);
    }

    [Test]
    public async Task What_is_wanted_stands_in_the_record_until_the_node_that_joins_is_there()
    {
        await _cluster[3].StopAsync();
        var first = await OpenAsync(3);
        Assert.That(await first.ChangeMembersAsync(new MemberRequest { Joins = "n3" }, default), Is.Null);
        await TestCluster.UntilAsync(() => first.Status.Change?.Reason == "n3 does not answer", "it waits for the node");
        Assert.That(first.Status.Change!.Phase, Is.EqualTo("learning"));
        await first.StopAsync();

        _cluster.LoseRows();
        var second = await OpenAsync(3);
        await _cluster[3].StartAsync();
        await TestCluster.UntilAsync(() => second.Status.Change is null, "the change is finished");
        Assert.That(Members(second), Is.EqualTo(new[] { "n0", "n1", "n2", "n3" }));
    }

    [Test]
    public async Task A_change_is_given_up_in_the_middle()
    {
        // Both new members are needed, so the change cannot end while n3 hangs.
        var host = await OpenAsync(2);
        await WriteAsync(host.Store);
        var heldUp = new TaskCompletionSource();
        await _cluster[3].StopAsync();
        _cluster[3].Through = requests => new HeldNode(requests)
        {
            Gate = Task.Delay(Timeout.Infinite),
            HeldUp = heldUp,
        };
        await _cluster[3].StartAsync();
        await host.ChangeMembersAsync(new MemberRequest { Joins = "n3", Leaves = "n0" }, default);
        await heldUp.Task.WaitAsync(TimeSpan.FromSeconds(60));
        Assert.That(await host.ChangeMembersAsync(new MemberRequest { Cancels = true }, default), Is.Null);
        await TestCluster.UntilAsync(() => host.Status.Change is null, "the change is given up");
        Assert.That(Members(host), Is.EqualTo(new[] { "n0", "n1" }));
        await WriteAsync(host.Store);
        await CheckAsync(host);
        Assert.That(
            await host.ChangeMembersAsync(new MemberRequest { Cancels = true }, default),
            Is.EqualTo("the members are not being changed"));
    }

    // Two data nodes and a witness. If either data node is lost, the others are still a majority for the journal, and slices
    // are spilled to it.
    [Test]
    public async Task A_witness_votes_and_takes_no_slices()
    {
        var host = await OpenAsync(2);
        await WriteAsync(host.Store);
        await ChangeAsync(host, joins: "n2", witness: true);
        await WriteAsync(host.Store);
        Assert.That(host.Status.Nodes.Single(node => node.Node == "n2").IsWitness);
        Assert.That(
            await host.ChangeMembersAsync(new MemberRequest { Joins = "n3", Leaves = "n1", Witness = true }, default),
            Is.EqualTo("too many members would be witnesses to tolerate the loss of data nodes"));

        await _cluster[1].StopAsync();
        await TestCluster.PutAsync(host.Store, "goes on", [1]);
        await WriteAsync(host.Store);
        await TestCluster.UntilAsync(() => host.Status.SpilledSlices == 1, "it rides in the journal");
        await _cluster[1].StartAsync();
        await TestCluster.UntilAsync(() => host.Status.Nodes.All(node => node.State == "up"), "the node is back");
        await WriteAsync(host.Store);
        await CheckAsync(host);
        Assert.That(host.Status.Nodes.Single(node => node.Node == "n2").SliceCount, Is.Zero);
    }

    // The change makes the node owe all slices of this epoch, and only the dead one could send them.
    [Test]
    public async Task The_last_data_node_goes_on_alone_with_what_it_has()
    {
        var host = await _cluster.OpenAsync(options => options with
        {
            Nodes = [.. options.Nodes.Take(3).Select((node, at) => node with { Witness = at == 2 })],
            SpillAfter = Timeout.InfiniteTimeSpan,
        });
        await TestCluster.UntilAsync(() => host.Status.Nodes.All(node => node.State == "up"), "the nodes are up");
        await WriteAsync(host.Store);
        await StopAsync(host, 1);

        Assert.That(await host.ChangeMembersAsync(Automatic(1, "n0"), default), Is.Null);
        await TestCluster.UntilAsync(() => host.Status.Change is null, "the change is finished");
        Assert.That(Members(host), Is.EqualTo(new[] { "n0" }));
        await CheckAsync(host);
    }

    [Test]
    public async Task What_cannot_be_done_is_refused_and_changes_nothing()
    {
        var host = await OpenAsync(2);
        await RefusesAsync(host, new MemberRequest { Joins = "n1" }, "n1 is already a member");
        await RefusesAsync(host, new MemberRequest { Leaves = "n3" }, "n3 is not a member");
        await RefusesAsync(host, new MemberRequest { Joins = "unknown" }, "the address of unknown is unknown: it has not registered yet, and no address was given");
        await _cluster[3].StopAsync();
        Assert.That(await host.ChangeMembersAsync(new MemberRequest { Joins = "n3" }, default), Is.Null);
        await RefusesAsync(host, new MemberRequest { Joins = "n4" }, "the members are already being changed");
    }

    [Test]
    public async Task A_live_member_cannot_leave_while_the_others_lack_a_majority()
    {
        var host = await OpenAsync(3);
        await StopAsync(host, 2);
        await RefusesAsync(
            host,
            new MemberRequest { Leaves = "n0" },
            "the volume would stop: it would need 2 of n1, n2, but n2 is down. Bring the missing nodes back, or replace them first");
        await WriteAsync(host.Store);
        await ChangeAsync(host, leaves: "n2");
        await CheckAsync(host);
    }

    [Test]
    public async Task A_change_does_not_begin_to_count_if_its_majority_was_lost_since_the_request()
    {
        await _cluster[4].StopAsync();
        var host = await OpenAsync(4);
        Assert.That(await host.ChangeMembersAsync(new MemberRequest { Joins = "n4", Leaves = "n0" }, default), Is.Null);
        await StopAsync(host, 2);
        await StopAsync(host, 3);
        await _cluster[4].StartAsync();
        await TestCluster.UntilAsync(
            () => host.Status.Change is { Phase: "learning" } change && change.Reason.StartsWith("the volume would stop", StringComparison.Ordinal),
            "it waits for a majority");
        Assert.That(host.Status.Change!.SecondsLeft, Is.Null);

        await _cluster[2].StartAsync();
        await TestCluster.UntilAsync(() => host.Status.Change is null, "the change is finished");
    }

    [Test]
    public async Task A_change_keeps_the_old_copy_until_the_new_one_is_complete([Values] bool isAutomatic)
    {
        var host = await OpenAsync(3);
        for (var slice = 0; slice < 4; slice++) await WriteAsync(host.Store);
        var hangs = new TaskCompletionSource();
        await _cluster[3].StopAsync();
        _cluster[3].Through = requests => new HeldNode(requests) { Gate = hangs.Task };
        await _cluster[3].StartAsync();
        var request = isAutomatic ? Automatic(1, "n0", "n1", "n3") : new MemberRequest { Joins = "n3", Leaves = "n2" };
        Assert.That(await host.ChangeMembersAsync(request, default), Is.Null);

        // n0 and n1 have everything, and are a majority of the new members.
        await TestCluster.UntilAsync(() => host.Status.Change is null or { Phase: "copying", Reason: ['n', '3', ..] }, "only n3 is awaited");
        Assert.That(Members(host), Does.Contain("n2"));
        hangs.SetResult();
        await TestCluster.UntilAsync(() => host.Status.Change is null, "the change is finished");
        Assert.That(Members(host), Is.EqualTo(new[] { "n0", "n1", "n3" }));
        await CheckAsync(host);
    }

    [Test]
    public async Task An_automatic_request_yields_to_the_administrator()
    {
        const string Changed = "the members have changed meanwhile";
        await _cluster[3].StopAsync();
        var host = await OpenAsync(3);
        await TestCluster.UntilAsync(() => host.Status.Nodes.All(node => node.State == "up"), "the nodes are up");
        await RefusesAsync(host, Automatic(0, "n0", "n1", "n3"), Changed);
        Assert.That(await host.ChangeMembersAsync(Automatic(1, "n0", "n1", "n3"), default), Is.Null);
        Assert.That(await host.ChangeMembersAsync(new MemberRequest { Cancels = true, IsBinding = true }, default), Is.Null);
        await RefusesAsync(host, Automatic(1, "n0", "n1", "n3"), Changed);

        Assert.That(await host.ChangeMembersAsync(new MemberRequest { Joins = "n3", IsBinding = true }, default), Is.Null);
        await RefusesAsync(host, Automatic(1) with { Cancels = true }, Changed);
        Assert.That(await host.ChangeMembersAsync(new MemberRequest { Cancels = true }, default), Is.Null);
        Assert.That(await host.ChangeMembersAsync(Automatic(1, "n0", "n1", "n3"), default), Is.Null);
        Assert.That(await host.ChangeMembersAsync(Automatic(1) with { Cancels = true }, default), Is.Null);
    }

    [Test]
    public async Task A_member_that_has_never_answered_this_owner_does_not_count_as_up()
    {
        await (await OpenAsync(3)).StopAsync();
        await _cluster[2].StopAsync();
        _cluster[2].Through = requests => new HeldNode(requests) { IsDeaf = true };
        await _cluster[2].StartAsync();
        _cluster.LoseRows();
        var host = await OpenAsync(3);
        await TestCluster.UntilAsync(() => host.Status.Nodes[2].State == "silent", "the node is silent");
        Assert.That(await host.ChangeMembersAsync(new MemberRequest { Leaves = "n0" }, default), Does.StartWith("the volume would stop"));
    }

    private static MemberRequest Automatic(ulong generation, params string[] nodes) =>
        new() { Automatic = new(generation, [.. nodes.Select(node => new VolumeMember(node, 0))]) };

    private async Task StopAsync(VolumeHost host, int node)
    {
        await TestCluster.UntilAsync(() => host.Status.Nodes[node].State == "up", "the node is up");
        await _cluster[node].StopAsync();
        await TestCluster.UntilAsync(() => host.Status.Nodes[node].State == "down", "the node is down");
    }

    private static async Task RefusesAsync(VolumeHost host, MemberRequest request, string why) =>
        Assert.That(await host.ChangeMembersAsync(request, default), Is.EqualTo(why));

    private static string[] Members(VolumeHost host) =>
        [.. host.Status.Nodes.Where(node => !node.IsLearner).Select(node => node.Node).Order()];

    private static async Task ChangeAsync(VolumeHost host, string joins = "", string leaves = "", bool witness = false)
    {
        var request = new MemberRequest { Joins = joins, Leaves = leaves, Witness = witness };
        Assert.That(await host.ChangeMembersAsync(request, default), Is.Null);
        await TestCluster.UntilAsync(
            () => host.Status.Change is null, $"+{joins} -{leaves}: {host.Status.Change?.Reason}");
    }

    private Task<VolumeHost> OpenAsync(int members) => _cluster.OpenAsync(options => options with
    {
        Nodes = [.. options.Nodes.Take(members)],
        Resolver = new GivenNodes(options.Nodes),
    });

    private async Task WriteAsync(IVolumeStore store) =>
        _written.Add(await TestCluster.WriteAsync(store, 60_000, _seed++));

    private async Task WriteUntilAsync(IVolumeStore store, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            await WriteAsync(store);
            await TestCluster.PutAsync(store, $"k{_seed}", [1]);
        }
    }

    private async Task CheckAsync(VolumeHost host)
    {
        await TestCluster.UntilAsync(
            () => host.Status.Nodes.All(node => node.OwedSlices == 0 || node.State == "down"), "nothing is owed");
        foreach (var (slice, bytes) in _written) await TestCluster.CheckAsync(host.Store, slice, bytes);
        Assert.That((await host.VerifyAsync(null, default)).Differences, Is.Empty);
    }
}
