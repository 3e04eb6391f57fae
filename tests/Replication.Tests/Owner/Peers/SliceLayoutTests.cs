using Gateway.Replication.Owner;
using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Quorum;
using Gateway.Replication.Slices;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Replication.Tests.Owner.Peers;

/// <summary>Each letter is a node, and a capital is a witness. No link is started.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class SliceLayoutTests : IAsyncDisposable
{
    private static readonly SliceId Slice = new(3, 7);

    private readonly VolumePeers _peers = VolumePeers.None;

    private SliceNodes Nodes => _peers.Layout.NodesOf(Slice);

    public ValueTask DisposeAsync() => _peers.DisposeAsync();

    [TestCase("a", "a", 1)]
    [TestCase("abc", "abc", 2)]
    [TestCase("abW", "ab", 2)]
    [TestCase("abcde", "abcde", 3)]
    public void A_slice_is_on_all_data_members_and_needs_W_copies(string members, string nodes, int copies)
    {
        Use(members);
        Assert.That(NamesOf(Nodes.Peers), Is.EqualTo(nodes));
        Assert.That(Nodes.HasWitness, Is.EqualTo(members != nodes));
        Assert.That(Nodes.IsDurable(nodes[..copies].Contains));
        Assert.That(Nodes.IsDurable((nodes[..(copies - 1)] + "W").Contains), Is.False);
    }

    [Test]
    public void A_learner_stores_nothing_and_does_not_change_the_nodes()
    {
        Use("abc");
        var before = Nodes;
        Link("d");
        Assert.That(Nodes, Is.SameAs(before));
        Use("abc");
        Assert.That(Nodes.Contains(_peers.Find("d")!), Is.False);
    }

    [Test]
    public void During_a_change_a_slice_needs_W_old_and_W_new_members()
    {
        Use("abc", newMembers: "bcd");
        Assert.That(NamesOf(Nodes.Peers), Is.EqualTo("abcd"));
        Assert.That(Nodes.IsDurable("ab".Contains), Is.False);
        Assert.That(Nodes.IsDurable("cd".Contains), Is.False);
        Assert.That(Nodes.IsDurable("bc".Contains));
        Assert.That(_peers.Layout.IsEvacuated("ab".Contains), Is.False);
        Assert.That(_peers.Layout.IsEvacuated("cd".Contains));
    }

    [Test]
    public async Task Nodes_that_were_returned_stay_the_same_when_the_members_change()
    {
        Use("abc");
        var before = Nodes;
        Use("bcd");
        await _peers.RemoveAsync(_peers.Find("a")!);
        Assert.That(NamesOf(before.Peers), Is.EqualTo("abc"));
        Assert.That(NamesOf(Nodes.Peers), Is.EqualTo("bcd"));
    }

    [Test]
    public void Successive_slices_are_read_from_different_nodes_first()
    {
        Use("abc");
        var orders = Enumerable.Range(0, 3).Select(
            sequence => NamesOf(Enumerable.Range(0, 3).Select(at => Nodes.PeerAt(new SliceId(1, (ulong)sequence), at))));
        Assert.That(orders, Is.EqualTo(["abc", "bca", "cab"]));
    }

    [TestCase("abc", false)]
    [TestCase("abW", true)]
    public void Only_a_volume_with_a_witness_spills_while_its_nodes_are_down(string members, bool spills)
    {
        Use(members);
        Assert.That(_peers.Layout.WouldSpill, Is.EqualTo(spills));
    }

    [Test]
    public void Slices_with_the_same_nodes_are_one_group_in_their_order()
    {
        Use("abc");
        SliceId[] slices = [new(2, 9), Slice, new(1, 1)];
        var (nodes, group) = _peers.Layout.Group(slices).Single();
        Assert.That(nodes, Is.SameAs(Nodes));
        Assert.That(group, Is.EqualTo(slices));
    }

    [Test]
    public void Finding_the_nodes_of_a_slice_allocates_nothing()
    {
        Use("abc");
        var peer = Nodes.PeerAt(Slice, 0);
        var found = Nodes.Contains(peer) && Nodes.Keeper(Slice) is null;
        var before = GC.GetAllocatedBytesForCurrentThread();
        for (var round = 0; round < 100; round++) found &= Nodes.Contains(Nodes.PeerAt(Slice, round)) && Nodes.Keeper(Slice) is null;
        var allocated = GC.GetAllocatedBytesForCurrentThread() - before;
        Assert.That((found, allocated), Is.EqualTo((true, 0L)));
    }

    private static string NamesOf(IEnumerable<NodePeer> peers) => string.Concat(peers.Select(peer => peer.Node));

    private static VolumeMember[] MembersOf(string names) =>
        [.. names.Select(name => new VolumeMember($"{name}", 1) { Witness = char.IsUpper(name) })];

    private void Use(string members, string? newMembers = null)
    {
        var record = _peers.Record with { Members = MembersOf(members), NewMembers = newMembers is null ? null : MembersOf(newMembers) };
        foreach (var member in record.AllMembers().Where(member => _peers.Find(member.NodeId) is null)) Link(member.NodeId);
        _peers.Use(record);
    }

    private void Link(string name)
    {
        var address = new NodeAddress(name, "127.0.0.1", 1);
        var options = new ReplicationOptions { Volume = "v", Nodes = [address], Trust = TestCluster.Trust, OwnerAddress = "test", RowsDirectory = "unused" };
        _peers.Add(new NodePeer(Guid.Empty, address, options, TimeProvider.System, NullLogger.Instance));
    }
}
