using Gateway.MemoryStores;
using Gateway.Replication.Links;
using Gateway.Replication.Owner;
using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Replicas;
using Gateway.Replication.Owner.Upkeep;
using Gateway.Replication.Quorum;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Tests.Links;
using Gateway.Replication.Tests.Links.Tls;
using Gateway.Replication.Tests.Store;
using Gateway.Replication.Trays;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Tests.Owner.Replicas;

/// <summary>Three nodes that reach each other, and an owner whose traffic is counted. The owner's clock moves only when a test says so.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class RelayTests
{
    private const int Large = RelayChain.BytesMin;

    private static readonly VolumeEpoch Volume = new(Guid.Empty, 3);

    private readonly FakeNode[] _nodes = [new("a"), new("b"), new("c")];
    private readonly List<NodeListener> _ports = [];
    private readonly List<RecordingRelay> _lines = [];
    private readonly RecordingLogger<RelayTests> _log = new();
    private readonly ManualTime _time = new();
    private readonly OwedSlices _owed = new();
    private VolumePeers _peers = null!;
    private SliceClient _client = null!;

    private int SlicesOnLine => _lines.Sum(line => line.Bytes.Length) / Large;

    [TearDown]
    public async Task TearDown()
    {
        await _peers.DisposeAsync();
        foreach (var line in _lines) await line.DisposeAsync();
        foreach (var port in _ports) await port.DisposeAsync();
    }

    [TestCase(Large, true, 10)]
    [TestCase(Large / 2, true, 15)]
    [TestCase(Large, false, 30)]
    public async Task A_large_slice_for_other_machines_leaves_the_owner_once(int bytes, bool areRemote, int sent)
    {
        await StartAsync(areRemote);
        for (var at = 0; at < 10; at++) await WriteEverywhereAsync(bytes);
        Assert.That(SlicesOnLine, Is.EqualTo(sent));
    }

    [Test]
    public async Task Slices_that_queue_take_the_same_way()
    {
        await StartAsync();
        var gate = new TaskCompletionSource();
        _nodes[0].Gate = gate.Task;
        var writes = Enumerable.Range(0, 20).Select(_ => WriteAsync()).ToList();
        gate.SetResult();
        await Task.WhenAll(writes);
        Assert.That(_lines.Select(line => line.Bytes.Length / Large), Is.EqualTo(new[] { 20, 0, 0 }));
    }

    [Test]
    public async Task A_node_that_hangs_is_passed_by_and_then_comes_last()
    {
        await StartAsync();
        _nodes[0].Gate = new TaskCompletionSource().Task;
        var writing = WriteAsync();
        _time.Advance(WriteLoad.PatienceMin);
        await writing;
        await WriteAsync();
        Assert.That(_nodes.Select(node => node.Slices.Count), Is.EqualTo(new[] { 0, 2, 2 }));
    }

    [Test]
    public async Task A_pull_that_hangs_does_not_hold_the_client()
    {
        await StartAsync();
        _nodes[0].ReadGate = new TaskCompletionSource().Task;
        var writing = WriteAsync();
        await TestCluster.UntilAsync(() => _nodes[0].ReadsBegun == 1, "b pulls");
        Assert.That(writing.IsCompleted, Is.False, "one copy is not enough");
        _time.Advance(WriteLoad.PatienceMin);
        await writing;
    }

    [Test]
    public async Task A_full_node_is_owed_the_slice_wherever_it_stands([Range(0, 2)] int full)
    {
        await StartAsync();
        _nodes[full].IsFull = true;
        var slice = await WriteAsync();
        await TestCluster.UntilAsync(() => _owed.Owes(_peers[full], slice.Id), "it is owed");
        Assert.That(_nodes.Sum(node => node.Slices.Count), Is.EqualTo(2));
    }

    [Test]
    public async Task Nodes_that_have_another_owner_do_not_count()
    {
        await StartAsync();
        _nodes[1].PromisedEpoch = _nodes[2].PromisedEpoch = Volume.Epoch + 1;
        Assert.That((await _client.WriteSliceAsync(new byte[Large], null, 0, default)).Outcome, Is.EqualTo(StoreOutcome.Unavailable));
    }

    [Test]
    public async Task Nodes_that_do_not_reach_each_other_get_all_slices_and_are_logged_once()
    {
        await StartAsync(areCut: true);
        for (var at = 0; at < 4; at++)
        {
            await WriteEverywhereAsync();
            _time.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.That(SlicesOnLine, Is.EqualTo(12));
        Assert.That(_log.Lines.Count(line => line.Text.StartsWith("Node b cannot pull slices from node a", StringComparison.Ordinal)), Is.EqualTo(1));
    }

    [TestCase(false, 0)]
    [TestCase(true, 2)]
    public async Task Heal_passes_through_the_owner_only_if_it_must(bool areCut, int passes)
    {
        await StartAsync(areCut: areCut);
        var slice = await WriteEverywhereAsync();
        var before = SlicesOnLine;
        _nodes[2].Slices[slice.Id][0] ^= 1;
        _owed.Add(_peers[2], slice, true);

        var copying = new SliceCopying(Volume, _peers, new MemoryVolumeStore(), _client.Fetch, _client.Written, _owed, new HealPace(1L << 30, () => 0, _time), _time);
        await copying.CopyAsync(_peers[2], default, new CopyWindow(), default);

        Assert.That(_nodes[2].Slices[slice.Id], Is.EqualTo(_nodes[0].Slices[slice.Id]));
        Assert.That((SlicesOnLine - before, _owed.CountOf(_peers[2]), _peers[2].DamageRepaired, copying.Bytes), Is.EqualTo((passes, 0, 1L, (long)Large)));
    }

    [Test]
    public async Task A_new_shard_is_pulled_only_from_one_with_the_same_bytes()
    {
        await StartAsync();
        var slice = await WriteEverywhereAsync();
        var (pulls, copy, piece) = (new ShardPulls(Volume, _peers, _owed), new Shard("c", 5, 1, 0), new Shard("c", 6, 2, 0));

        Assert.That(await pulls.RunAsync(_peers[2], copy, slice, false, default), Is.EqualTo(NodeOutcome.Ok));
        Assert.That(await pulls.RunAsync(_peers[2], piece, slice, false, default), Is.Null);
        Assert.That(_nodes[2].Slices.Keys, Is.EquivalentTo(new[] { slice.Id, copy.Stored(slice.Id) }));
    }

    private async Task<SliceRef> WriteAsync(int bytes = Large)
    {
        var written = await _client.WriteSliceAsync(new byte[bytes], null, 0, default).AsTask().WaitAsync(TimeSpan.FromSeconds(30));
        Assert.That(written.Outcome, Is.EqualTo(StoreOutcome.Ok));
        return written.Slice;
    }

    private async Task<SliceRef> WriteEverywhereAsync(int bytes = Large)
    {
        var slice = await WriteAsync(bytes);
        await TestCluster.UntilAsync(() => _peers.All(peer => peer.Stragglers.Taken == 0), "all have answered");
        Assert.That(_nodes.All(node => node.Slices.ContainsKey(slice.Id)));
        return slice;
    }

    private async Task StartAsync(bool areRemote = true, bool areCut = false)
    {
        foreach (var node in _nodes) _ports.Add(await NodeListener.StartAsync(node, TestCluster.Trust));
        _lines.AddRange(_ports.Select(port => new RecordingRelay(port.Port)));
        var options = new ReplicationOptions
        {
            Volume = "v",
            Nodes = [.. _nodes.Select((node, at) => new NodeAddress(node.Identity.Node, new OwnerLine(_lines[at].Port, _ports[areCut ? (at + 1) % 3 : at].Connector.Address)))],
            Trust = TestCluster.Trust,
            OwnerAddress = "test",
            RowsDirectory = "unused",
            RelaysOnLoopback = areRemote,
        };
        _peers = VolumePeers.None;
        foreach (var node in options.Nodes) _peers.Add(new NodePeer(Volume.Volume, node, options, _time, _log));
        _peers.Use(_peers.Record with { Members = [.. options.Nodes.Select(node => new VolumeMember(node.Node, 1))] });
        foreach (var peer in _peers) peer.Start();
        await TestCluster.UntilAsync(() => _peers.All(peer => peer.IsUp && peer.Relay.IsReady == areRemote), "the links are up");
        _client = new SliceClient(Volume, _peers, _owed, new SpilledSlices(new MemoryRowStore()), options, _time);
    }

    /// <param name="Address">What the other nodes are told.</param>
    private sealed record OwnerLine(int Port, string Address) : INodeConnector
    {
        public ValueTask<IFrameTransport> ConnectAsync(NodeLinkOptions link, CancellationToken cancellation) =>
            new TcpNodeConnector("127.0.0.1", Port).ConnectAsync(link, cancellation);
    }
}
