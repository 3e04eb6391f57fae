using Gateway.MemoryStores;
using Gateway.Replication.Links;
using Gateway.Replication.Owner;
using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Replicas;
using Gateway.Replication.Quorum;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Tests.Links;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Replication.Tests.Owner.Replicas;

/// <summary>An owner with one node in its process and two elsewhere, as on a machine of a cluster.</summary>
public sealed class OwnNodeTests
{
    private const int Own = 1;
    private static readonly LinkTrust Trust = new(ClusterSecret.FromKey(new byte[32]));
    private static readonly byte[] Content = [.. Enumerable.Range(0, 100_000).Select(at => (byte)(at % 251))];

    private readonly List<NodeUnderTest> _listeners = [];
    private FakeNode[] _nodes = [];
    private VolumePeers _peers = null!;
    private OwedSlices _owed = null!;
    private SliceClient _client = null!;

    /// <summary>One that begins its rotation at each node.</summary>
    private SliceRef[] _slices = [];

    [SetUp]
    public async Task SetUp()
    {
        _nodes = [new("a"), new("b") { HasPageCache = true }, new("c")];
        for (var at = 0; at < _nodes.Length; at++)
            _listeners.Add(await NodeUnderTest.StartAsync(at == Own ? LinkKind.InProcess : LinkKind.Tcp, _nodes[at], Trust));

        var options = new ReplicationOptions
        {
            Volume = "v",
            Nodes = [.. _nodes.Zip(_listeners, (node, listener) => new NodeAddress(node.Identity.Node, listener))],
            Trust = Trust,
            OwnerAddress = "test",
            RowsDirectory = "unused",
        };
        var record = VolumePeers.None.Record with { Members = [.. options.Nodes.Select(node => new VolumeMember(node.Node, 1))] };
        _peers = new VolumePeers(record);
        foreach (var node in options.Nodes)
            _peers.Add(new NodePeer(Guid.Empty, node, options, TimeProvider.System, NullLogger.Instance));

        _peers.Use(record);
        foreach (var peer in _peers) peer.Start();
        await TestCluster.UntilAsync(() => _peers.All(peer => peer.IsUp), "the links are up");
        _owed = new OwedSlices();
        _client = new SliceClient(
            new VolumeEpoch(Guid.Empty, 3), _peers, _owed, new SpilledSlices(new MemoryRowStore()), options, TimeProvider.System);
        _slices = [await WriteAsync(), await WriteAsync(), await WriteAsync()];
    }

    [TearDown]
    public async Task TearDown()
    {
        await _peers.DisposeAsync();
        foreach (var listener in _listeners) await listener.DisposeAsync();
        _listeners.Clear();
    }

    [Test]
    public async Task Every_slice_is_read_in_place()
    {
        await AssertAllAreReadAsync();
        Assert.That(_nodes[Own].Spares, Is.Empty);
        Assert.That(_nodes.Select(node => node.ReadsBegun), Is.All.Zero);
    }

    [Test]
    public void The_own_node_is_asked_first_unless_it_is_busy_or_lacks_the_slice()
    {
        var (order, own) = (new ReadOrder(_owed), _peers[Own]);
        Assert.That(_slices.Select(slice => order.Nearest(_peers.Layout.NodesOf(slice.Id), slice.Id, null)), Is.All.SameAs(own));
        Assert.That(_slices.Select(slice => order.Of(_peers.Layout.NodesOf(slice.Id), slice.Id, null)[0]), Is.All.SameAs(own));

        _owed.Add(own, _slices[0]);
        Assert.That(order.Nearest(_peers.Layout.NodesOf(_slices[0].Id), _slices[0].Id, null), Is.Not.SameAs(own));

        for (var read = 0; read < 8; read++) own.ReadBegins();
        Assert.That(_slices.Select(slice => order.Nearest(_peers.Layout.NodesOf(slice.Id), slice.Id, null)), Has.None.SameAs(own));
    }

    [Test]
    public async Task The_others_answer_while_the_own_disk_hangs()
    {
        var disk = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        (_nodes[Own].HasPageCache, _nodes[Own].ReadGate) = (false, disk.Task);
        await AssertAllAreReadAsync();
        Assert.That(_nodes[Own].ReadsBegun, Is.EqualTo(_slices.Length));
        Assert.That(_client.Fetch.Hedged, Is.AtLeast(_slices.Length));
        disk.SetResult();
    }

    [Test]
    public async Task The_others_answer_for_a_damaged_own_copy()
    {
        foreach (var copy in _nodes[Own].Slices.Values) copy[7] ^= 1;
        await AssertAllAreReadAsync();
        Assert.That(_slices.Select(slice => _owed.Owes(_peers[Own], slice.Id)), Is.All.True);
    }

    private async Task<SliceRef> WriteAsync()
    {
        var (_, slice) = await _client.WriteSliceAsync(Content, null, 0, default);
        await TestCluster.UntilAsync(() => _nodes.All(node => node.Slices.ContainsKey(slice.Id)), "all have the slice");
        return slice;
    }

    private async Task AssertAllAreReadAsync()
    {
        foreach (var slice in _slices)
        {
            var read = new byte[Content.Length];
            Assert.That(await _client.ReadSliceAsync(slice, 0, read, default), Is.EqualTo(StoreOutcome.Ok));
            Assert.That(read.AsSpan().SequenceEqual(Content));
        }
    }
}
