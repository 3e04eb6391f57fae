using Gateway.MemoryStores;
using Gateway.Replication.Checksums;
using Gateway.Replication.Links;
using Gateway.Replication.Owner;
using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Replicas;
using Gateway.Replication.Owner.Spreading;
using Gateway.Replication.Owner.Upkeep;
using Gateway.Replication.Quorum;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Tests.Links;
using Gateway.Replication.Wire;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Replication.Tests.Owner.Replicas;

/// <summary>Slices on three nodes that hang, return wrong data and fill up.</summary>
[TestFixture(LinkKind.Tcp)]
[TestFixture(LinkKind.InProcess)]
public sealed class SliceClientTests(LinkKind kind)
{
    private static readonly LinkTrust Trust = new(ClusterSecret.FromKey(new byte[32]));

    private readonly FakeNode[] _nodes = [new("a"), new("b"), new("c")];
    private readonly List<NodeUnderTest> _listeners = [];
    private VolumePeers _peers = null!;
    private OwedSlices _owed = null!;
    private SliceClient _client = null!;

    [SetUp]
    public async Task SetUp()
    {
        for (var at = 0; at < _nodes.Length; at++)
        {
            _nodes[at] = new FakeNode(_nodes[at].Identity.Node);
            _listeners.Add(await NodeUnderTest.StartAsync(kind, _nodes[at], Trust));
        }

        var options = new ReplicationOptions
        {
            Volume = "v",
            Nodes = [.. _nodes.Select(
                (node, at) => new NodeAddress(node.Identity.Node, _listeners[at]))],
            Trust = Trust,
            OwnerAddress = "test",
            RowsDirectory = "unused",
            SliceWriteBytesMax = 4 << 20,
            StragglerBytesMax = 8 << 20,
            SliceWriteTimeout = TimeSpan.FromSeconds(2),
            SliceCacheBytes = () => 1 << 20,
        };
        var record = new VolumeRecord
        {
            VolumeId = Guid.Empty,
            Epoch = 3,
            OwnerId = 1,
            OwnerAddress = "test",
            ConfigGeneration = 1,
            Members = [.. options.Nodes.Select(node => new VolumeMember(node.Node, 1))],
            LeaseMilliseconds = 2000,
        };
        _peers = new VolumePeers(record);
        foreach (var node in options.Nodes)
        {
            _peers.Add(new NodePeer(
                Guid.Empty, node, options, TimeProvider.System, NullLogger.Instance));
        }

        _peers.Use(record);
        foreach (var peer in _peers) peer.Start();
        await TestCluster.UntilAsync(() => _peers.All(peer => peer.IsUp), "the links are up");
        _owed = new OwedSlices();
        _client = new SliceClient(
            new VolumeEpoch(Guid.Empty, 3), _peers, _owed, new SpilledSlices(new MemoryRowStore()), options, TimeProvider.System);
    }

    [TearDown]
    public async Task TearDown()
    {
        await _peers.DisposeAsync();
        foreach (var listener in _listeners) await listener.DisposeAsync();
        _listeners.Clear();
    }

    [Test]
    public void A_damaged_copy_is_counted_once()
    {
        foreach (var isDamaged in (bool[])[false, true, true]) _owed.Add(_peers[0], new SliceRef(new SliceId(3, 1), 100, 0), isDamaged);
        Assert.That(_peers[0].DamageFound, Is.EqualTo(1));
    }

    [TestCase(0, 100, 1)]
    [TestCase(2, 100, 95)]
    [TestCase(2, 3, 1)]
    public async Task A_volume_with_large_checkpoints_is_not_full_before_all_nodes_have_reported(int reports, long freeGibibytes, long shown)
    {
        _client.KnownSpace.ReservedBytes = () => 5L << 30;
        foreach (var peer in _peers.Take(reports))
        {
            peer.Condition = await peer.ConditionAsync(Guid.Empty, default);
            peer.FreeSpace = new NodeFreeSpace(Guid.Empty, freeGibibytes << 30, 0);
        }

        _client.KnownSpace.AssumeFromFirstReports();

        Assert.That(_client.Space.AvailableBytes / (double)(shown << 30), Is.InRange(0.98, 1.0));
        Assert.That(_client.ContentSpace, Is.Null);
    }

    [Test]
    public async Task A_hung_node_stalls_nobody_and_holds_no_more_than_its_bound()
    {
        _nodes[2].Gate = new TaskCompletionSource().Task;
        var data = new byte[1 << 20];
        for (var at = 0; at < 30; at++)
        {
            var written = await _client.WriteSliceAsync(data, null, 0, default).AsTask().WaitAsync(TimeSpan.FromSeconds(30));
            Assert.That(written.Outcome, Is.EqualTo(StoreOutcome.Ok));
            Assert.That(written.Slice.Id, Is.EqualTo(new SliceId(3, (ulong)at + 1)), "ids are dense");
        }

        Assert.That(_peers[2].Stragglers.Taken, Is.EqualTo(8 << 20));
        Assert.That(_owed.CountOf(_peers[2]), Is.EqualTo(22));
        Assert.That(_owed.CountOf(_peers[0]) + _owed.CountOf(_peers[1]), Is.Zero);
    }

    [Test]
    public async Task A_slice_that_the_slowest_node_refuses_is_pending_until_it_is_owed()
    {
        var gate = new TaskCompletionSource();
        (_nodes[2].Gate, _nodes[2].IsFull) = (gate.Task, true);
        var pendingWhenOwed = new TaskCompletionSource<long>(TaskCreationOptions.RunContinuationsAsynchronously);
        _owed.Added = peer => pendingWhenOwed.SetResult(peer.Stragglers.Taken);
        Assert.That((await _client.WriteSliceAsync(new byte[100], null, 0, default)).Outcome, Is.EqualTo(StoreOutcome.Ok));
        Assert.That(_owed.CountOf(_peers[2]), Is.Zero);

        gate.SetResult();
        Assert.That(await pendingWhenOwed.Task.WaitAsync(TimeSpan.FromSeconds(30)), Is.EqualTo(100));
        await TestCluster.UntilAsync(() => _peers[2].Stragglers.Taken == 0, "nothing is pending");
    }

    [TestCase(1)]
    [TestCase(SliceLimits.BlockBytes)]
    [TestCase(SliceLimits.BlockBytes * 3 + 5)]
    [TestCase(SliceLimits.BytesMax)]
    public void Nodes_in_this_process_learn_the_checksums_of_all_blocks(int bytes)
    {
        var data = new byte[bytes];
        new Random(bytes).NextBytes(data);
        var expected = new uint[SliceRecord.BlocksOf(bytes)];
        SliceRecord.ComputeBlockCrcs(data, expected);

        foreach (var buffer in new[] { new SliceBuffer(data), new SliceBuffer(new LentPayload(data, null)) })
        {
            Assert.That(buffer.Crc32C, Is.EqualTo(Crc32C.Compute(data)));
            Assert.That(buffer.Share().Lender!.BlockCrcs.ToArray(), Is.EqualTo(expected));
        }
    }

    [Test]
    public async Task Borrowed_bytes_go_back_when_the_slowest_node_has_them()
    {
        var gate = new TaskCompletionSource();
        _nodes[2].Gate = gate.Task;
        var source = new Source();
        var data = new byte[200_000];
        new Random(7).NextBytes(data);
        var (outcome, slice) = await _client.WriteSliceAsync(data, source, 0, default);
        Assert.That(outcome, Is.EqualTo(StoreOutcome.Ok));
        Assert.That(slice.Crc32C, Is.EqualTo(Crc32C.Compute(data)));
        await TestCluster.UntilAsync(() => _nodes[..2].All(node => node.Slices.ContainsKey(slice.Id)), "two have it");
        Assert.That(source.Lent, Is.EqualTo(1), "the links share what was lent once");

        gate.SetResult();
        await TestCluster.UntilAsync(() => source.Released == 1, "the bytes went back");
        await TestCluster.UntilAsync(() => _nodes[2].Slices.ContainsKey(slice.Id), "the third has it");
        Assert.That(_nodes.All(node => node.Slices[slice.Id].AsSpan().SequenceEqual(data)));
    }

    [Test]
    public async Task Borrowed_bytes_go_back_when_nobody_took_them()
    {
        foreach (var listener in _listeners) await listener.DisposeAsync();
        _listeners.Clear();
        await TestCluster.UntilAsync(() => _peers.All(peer => !peer.IsUp), "the links are down");
        var source = new Source();
        var (outcome, _) = await _client.WriteSliceAsync(new byte[200_000], source, 0, default);
        Assert.That(outcome, Is.EqualTo(StoreOutcome.Unavailable));
        await TestCluster.UntilAsync(() => source.Released == 1, "the bytes went back");
    }

    [Test]
    public async Task What_a_lost_node_did_not_answer_is_owed()
    {
        _nodes[1].Gate = new TaskCompletionSource().Task;
        var written = await _client.WriteSliceAsync(new byte[1000], null, 0, default);
        Assert.That(_owed.Owes(_peers[1], written.Slice.Id), Is.False, "it may still arrive");
        await _listeners[1].DisposeAsync();
        _listeners.RemoveAt(1);
        await TestCluster.UntilAsync(() => _owed.Owes(_peers[1], written.Slice.Id), "it is owed");
    }

    [Test]
    public async Task Lies_are_answered_from_another_node_and_noted()
    {
        var data = new byte[200_000];
        new Random(1).NextBytes(data);
        var (_, slice) = await _client.WriteSliceAsync(data, null, 0, default);
        await TestCluster.UntilAsync(() => _nodes.All(node => node.Slices.ContainsKey(slice.Id)), "all have it");
        foreach (var node in _nodes[..2]) node.Slices[slice.Id][150_000] ^= 1;
        for (var offset = 0; offset < data.Length; offset += 50_000)
        {
            var read = new byte[50_000];
            Assert.That(await _client.ReadSliceAsync(slice, offset, read, default), Is.EqualTo(StoreOutcome.Ok));
            Assert.That(read.AsSpan().SequenceEqual(data.AsSpan(offset, read.Length)));
        }

        _nodes[2].Slices[slice.Id][3] ^= 1;
        var (outcome, _) = await _client.Fetch.FetchAsync(slice, 0, slice.Length, null, default);
        Assert.That(outcome, Is.EqualTo(StoreOutcome.Damaged));
        Assert.That(_peers.All(peer => peer.DamageFound > 0));
        Assert.That(_owed.Peek(_peers[0], 10, default), Is.EqualTo(new[] { new OwedSlice(slice, true) }));
    }

    [Test]
    public async Task A_node_whose_bytes_do_not_match_is_asked_to_look_itself_before_its_copy_is_damaged()
    {
        var data = new byte[200_000];
        new Random(4).NextBytes(data);
        var (_, slice) = await _client.WriteSliceAsync(data, null, 0, default);
        await TestCluster.UntilAsync(() => _nodes.All(node => node.Slices.ContainsKey(slice.Id)), "all have it");
        foreach (var node in _nodes) node.HasRottenMemory = true;
        var read = new byte[1000];
        Assert.That(await _client.ReadSliceAsync(slice, 70_000, read, default), Is.EqualTo(StoreOutcome.Ok));
        Assert.That(read.AsSpan().SequenceEqual(data.AsSpan(70_000, read.Length)));
        Assert.That(_nodes.Sum(node => node.CheckedReads), Is.GreaterThan(0));
        Assert.That(_peers.Sum(peer => peer.DamageFound), Is.Zero, "its disk is good");
    }

    [Test]
    public async Task A_slice_that_is_read_ahead_is_fetched_once_within_half_of_the_cache()
    {
        var data = new byte[300_000];
        new Random(3).NextBytes(data);
        var (first, second) = ((await _client.WriteSliceAsync(data, null, 0, default)).Slice, (await _client.WriteSliceAsync(data, null, 0, default)).Slice);
        await TestCluster.UntilAsync(() => _nodes.All(node => node.Slices.Count == 2), "all have them");

        Assert.That((_client.TryReadAhead(first), _client.TryReadAhead(first), _client.TryReadAhead(second)), Is.EqualTo((true, true, false)));
        await TestCluster.UntilAsync(() => _peers.Any(peer => peer.Latency.AverageTicks > 0), "it has arrived");
        await AssertReadsAsync(first, data, 0, 1000);
        await AssertReadsAsync(first, data, 200_000, 100_000);
        Assert.That((_nodes.Sum(node => node.ReadsBegun), _client.Cache.AheadBytes), Is.EqualTo((1, 0L)));
    }

    [Test]
    public async Task A_reader_passes_a_read_ahead_that_hangs()
    {
        var data = new byte[300_000];
        var (_, slice) = await _client.WriteSliceAsync(data, null, 0, default);
        await TestCluster.UntilAsync(() => _nodes.All(node => node.Slices.Count == 1), "all have it");
        foreach (var node in _nodes) node.ReadGate = new TaskCompletionSource().Task;
        Assert.That(_client.TryReadAhead(slice));
        await TestCluster.UntilAsync(() => _nodes.Any(node => node.ReadsBegun == 1), "it hangs");

        foreach (var node in _nodes.Where(node => node.ReadsBegun == 0)) node.ReadGate = Task.CompletedTask;
        await AssertReadsAsync(slice, data, 0, data.Length);
    }

    [Test]
    public async Task A_link_has_room_for_clients_beside_moves_and_heal()
    {
        var gate = new TaskCompletionSource();
        _nodes[0].Gate = gate.Task;
        var write = new WriteSliceRequest(Guid.Empty, 3, new SliceRef(new SliceId(3, 1), 1, Crc32C.Compute([0])), false);
        var writes = Enumerable.Range(0, ShardFill.SlicesMax + CopyWindow.SlicesMax + NodeConnection.RequestsInFlightMax)
            .Select(_ => _peers[0].Slices.WriteSliceAsync(write, new LentPayload(new byte[1], null), default).AsTask()).ToList();
        gate.SetResult();
        Assert.That((await Task.WhenAll(writes)).Count(answer => !answer.Answered), Is.Zero);
    }

    [Test]
    public async Task Reads_are_spread_over_the_nodes()
    {
        for (var at = 0; at < 9; at++)
        {
            var (_, slice) = await _client.WriteSliceAsync(new byte[300_000], null, 0, default);
            await TestCluster.UntilAsync(() => _nodes.All(node => node.Slices.ContainsKey(slice.Id)), "all have it");
            var (_, run) = await _client.Fetch.FetchAsync(slice, 0, slice.Length, null, default);
            run!.Release();
        }

        Assert.That(_nodes.Select(node => node.ReadsBegun), Is.All.GreaterThan(0));
    }

    [Test]
    public async Task A_slice_that_only_one_node_has_is_found()
    {
        var (_, slice) = await _client.WriteSliceAsync(new byte[40_000], null, 0, default);
        await TestCluster.UntilAsync(() => _nodes.All(node => node.Slices.ContainsKey(slice.Id)), "all have it");
        _nodes[0].Slices.Clear();
        _nodes[1].Slices.Clear();
        Assert.That(await _client.ReadSliceAsync(slice, 33_000, new byte[7000], default), Is.EqualTo(StoreOutcome.Ok));
    }

    [Test]
    public async Task A_slice_that_was_freed_is_owed_to_nobody_however_late_a_node_failed()
    {
        var (_, slice) = await _client.WriteSliceAsync(new byte[40_000], null, 0, default);
        await TestCluster.UntilAsync(() => _nodes.All(node => node.Slices.ContainsKey(slice.Id)), "all have it");
        _client.Discard([slice.Id]);
        foreach (var node in _nodes) node.Slices.Clear();
        _owed.Add(_peers[0], slice);
        Assert.That(await Copying().CopyAsync(_peers[0], default, new CopyWindow(), default), Is.EqualTo((slice.Id, true, Array.Empty<SliceId>())));
        Assert.That(_peers.Select(_owed.CountOf), Is.All.Zero);
    }

    [Test]
    public async Task A_slice_that_an_entry_may_come_to_refer_to_is_brought_to_who_lacks_it()
    {
        var (_, slice) = await _client.WriteSliceAsync(new byte[40_000], null, 0, default);
        await TestCluster.UntilAsync(() => _nodes.All(node => node.Slices.ContainsKey(slice.Id)), "all have it");
        _nodes[0].Slices.Clear();
        _owed.Add(_peers[0], slice);
        Assert.That(await Copying().CopyAsync(_peers[0], default, new CopyWindow(), default), Is.EqualTo((slice.Id, true, Array.Empty<SliceId>())));
        Assert.That(_nodes[0].Slices.ContainsKey(slice.Id));
        Assert.That(_peers.Select(_owed.CountOf), Is.All.Zero);
    }

    [Test]
    public async Task Without_a_majority_a_write_gives_up_in_time()
    {
        foreach (var node in _nodes[..2]) node.Gate = new TaskCompletionSource().Task;
        var written = await _client.WriteSliceAsync(new byte[1000], null, 0, default)
            .AsTask().WaitAsync(TimeSpan.FromSeconds(30));
        Assert.That(written.Outcome, Is.EqualTo(StoreOutcome.Unavailable));
    }

    [Test]
    public async Task The_cache_keeps_to_its_bound_and_serves_again()
    {
        var data = new byte[SliceLimits.BytesMax];
        new Random(2).NextBytes(data);
        var (_, slice) = await _client.WriteSliceAsync(data, null, 0, default);
        var read = new byte[data.Length];
        for (var round = 0; round < 3; round++)
        {
            Assert.That(await _client.ReadSliceAsync(slice, 0, read, default), Is.EqualTo(StoreOutcome.Ok));
            Assert.That(read.AsSpan().SequenceEqual(data));
        }

        var misses = _client.Cache.Misses;
        Assert.That(
            await _client.ReadSliceAsync(slice, data.Length - 5000, read.AsMemory(0, 5000), default), Is.EqualTo(StoreOutcome.Ok));
        Assert.That(_client.Cache.Misses, Is.EqualTo(misses));
        Assert.That(read.AsSpan(0, 5000).SequenceEqual(data.AsSpan(data.Length - 5000)));
    }

    [Test]
    public async Task Long_reads_from_a_node_in_the_process_need_no_request_and_find_the_copy_that_is_not_spare()
    {
        for (var round = 0; round < _nodes.Length; round++)
        {
            var (slice, data) = await WriteToPageCachesAsync();
            await AssertReadsAsync(slice, data, 0, data.Length);
            Assert.That(_nodes.Count(node => node.Spares.ContainsKey(slice.Id)), Is.EqualTo(kind == LinkKind.InProcess ? 2 : 0));
        }

        Assert.That(_nodes.Sum(node => node.ReadsBegun), kind == LinkKind.InProcess ? Is.Zero : Is.Positive);
    }

    [Test]
    public async Task Reads_in_place_may_begin_and_end_anywhere(
        [Values(0, 1, 32_767, 32_768, 40_000)] int offset, [Values(1, 777, 4096, 32_768, 131_071, 131_072, 500_001)] int length)
    {
        var (slice, data) = await WriteToPageCachesAsync();
        await AssertReadsAsync(slice, data, offset, length);
        await AssertReadsAsync(slice, data, data.Length - offset - length, length);
        Assert.That(_nodes.Sum(node => node.ReadsBegun), kind == LinkKind.InProcess ? Is.Zero : Is.Positive);
    }

    [Test]
    public async Task A_node_that_is_busy_with_its_disk_is_still_read_in_place()
    {
        var (slice, data) = await WriteToPageCachesAsync();
        var preferred = _peers.Layout.NodesOf(slice.Id).PeerAt(slice.Id, 0);
        for (var read = 0; read < 100; read++) preferred.ReadBegins();

        await AssertReadsAsync(slice, data, 0, 4096);
        Assert.That(_nodes.Sum(node => node.ReadsBegun), kind == LinkKind.InProcess ? Is.Zero : Is.Positive);
    }

    [Test]
    public async Task Only_a_reader_that_runs_into_the_next_block_gets_more_than_it_asked_for()
    {
        const int Block = SliceLimits.BlockBytes;
        var (slice, data) = await WriteToPageCachesAsync();
        foreach (var node in _nodes) node.HasPageCache = false;

        await AssertReadsAsync(slice, data, 20 * Block + 4096, 4096);
        await AssertReadsAsync(slice, data, 21 * Block + 4096, 4096);
        Assert.That(_client.Cache.Contains(slice.Id, 22 * Block), Is.False, "after a jump");

        await AssertReadsAsync(slice, data, 22 * Block - 100, 4096);
        Assert.That(_client.Cache.Contains(slice.Id, data.Length - 1));
    }

    [Test]
    public async Task A_read_returns_nothing_wrong_from_the_page_cache([Values(4096, 500_000, (1 << 20) + 777)] int length)
    {
        var (slice, data) = await WriteToPageCachesAsync();
        foreach (var node in _nodes) node.HasRottenMemory = true;
        await AssertReadsAsync(slice, data, 0, length);

        (slice, data) = await WriteToPageCachesAsync();
        foreach (var node in _nodes)
        {
            node.HasRottenMemory = false;
            node.Slices[slice.Id][length - 1] ^= 1;
        }

        Assert.That(await _client.ReadSliceAsync(slice, 0, data.AsMemory(0, length), default), Is.EqualTo(StoreOutcome.Damaged));
    }

    [Test]
    public async Task A_node_that_has_stopped_is_not_read_in_place()
    {
        var (slice, data) = await WriteToPageCachesAsync();
        var links = _peers.Select(peer => peer.Slices.InPlace).OfType<InPlaceReads>().ToList();
        foreach (var listener in _listeners) await listener.DisposeAsync();
        Assert.That(links, Has.Count.EqualTo(kind == LinkKind.InProcess ? 3 : 0));
        Assert.That(links.Select(link => link.TryRead(new ReadSliceRequest(Guid.Empty, slice, 0, data.Length, false, false), data, default)), Has.None.True);
    }

    private async Task<(SliceRef Slice, byte[] Bytes)> WriteToPageCachesAsync()
    {
        var data = new byte[(1 << 20) + 777];
        new Random(3).NextBytes(data);
        foreach (var node in _nodes) node.HasPageCache = true;
        var (_, slice) = await _client.WriteSliceAsync(data, null, 0, default);
        await TestCluster.UntilAsync(() => _nodes.All(node => node.Slices.ContainsKey(slice.Id)), "all have the slice");
        return (slice, data);
    }

    private async Task AssertReadsAsync(SliceRef slice, byte[] data, int offset, int length)
    {
        var read = new byte[length];
        Assert.That(await _client.ReadSliceAsync(slice, offset, read, default), Is.EqualTo(StoreOutcome.Ok));
        Assert.That(read.AsSpan().SequenceEqual(data.AsSpan(offset, length)));
    }

    private SliceCopying Copying() => new(
        new VolumeEpoch(Guid.Empty, 3), _peers, new MemoryVolumeStore(), _client.Fetch, _client.Written, _owed,
        new HealPace(1L << 30, () => 0, TimeProvider.System), TimeProvider.System);

    private sealed class Source : IPayloadSource, IPayloadLender
    {
        private int _lent;
        private int _released;

        public int Lent => Volatile.Read(ref _lent);

        public int Released => Volatile.Read(ref _released);

        public LentPayload Lend(ReadOnlyMemory<byte> bytes)
        {
            Interlocked.Increment(ref _lent);
            return new LentPayload(bytes, this);
        }

        public void PayloadReleased() => Interlocked.Increment(ref _released);
    }
}
