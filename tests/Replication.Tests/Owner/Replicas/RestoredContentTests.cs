using Gateway.Replication.Control;
using Gateway.Replication.Owner.Replicas;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Tests.Owner.Replicas;

/// <summary>A restored volume whose one slice is only in the backup.</summary>
[Parallelizable(ParallelScope.All), FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class RestoredContentTests : IRestoredContent, IAsyncDisposable
{
    private readonly TestCluster _cluster = new();
    private volatile StoreOutcome _answer = StoreOutcome.Unavailable;
    private StoreOutcome _catalog;
    private VolumeHost _host = null!;
    private SliceRef _slice;
    private byte[] _bytes = [];

    [SetUp]
    public async Task SetUp()
    {
        await _cluster.StartNodesAsync();
        _host = await _cluster.OpenAsync();
        (_slice, _bytes) = await TestCluster.WriteAsync(_host.Store, 200_000, 1);
        await DropCopiesAsync(_slice);
        await _host.StopAsync();
        var records = new VolumeRecords(_cluster.Control);
        var (version, record) = (await records.ReadAsync("files", default))!;
        Assert.That(await records.CompareAndSetAsync("files", version, record with { RestoredBefore = record.Epoch + 1 }, default), Is.Not.Null);
        _host = await _cluster.OpenAsync(options => options with { Restored = this });
        await TestCluster.UntilAsync(() => _host.Status.Nodes.All(node => node.State == "up"), "all nodes are up");
    }

    public async ValueTask DisposeAsync()
    {
        if (_host is not null) await _host.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Test]
    public async Task A_client_waits_while_the_backup_is_unreachable_and_nothing_counts_as_damage()
    {
        var part = new byte[1000];
        Assert.That(await _host.Store.ReadSliceAsync(_slice, 100_000, part), Is.EqualTo(StoreOutcome.Unavailable));
        Assert.That(await _host.Owned.BackupSource.ReadSliceAsync(_slice, 0, part, default), Is.EqualTo(StoreOutcome.Unavailable));
        Assert.That(_host.Status.Nodes.Select(node => node.DamageFound), Is.All.Zero);

        _answer = StoreOutcome.Ok;
        Assert.That(await _host.Store.ReadSliceAsync(_slice, 100_000, part), Is.EqualTo(StoreOutcome.Ok));
        Assert.That(part, Is.EqualTo(_bytes[100_000..101_000]));
    }

    /// <summary>This is also what a client would get if an unreachable backup counted as damage.</summary>
    [Test]
    public async Task A_slice_that_the_backup_lacks_too_is_damaged()
    {
        _answer = StoreOutcome.Damaged;
        Assert.That(await _host.Store.ReadSliceAsync(_slice, 0, new byte[1000]), Is.EqualTo(StoreOutcome.Damaged));
    }

    [Test]
    public async Task Nobody_waits_for_the_backup_for_a_slice_from_after_the_restore()
    {
        var (later, bytes) = await TestCluster.WriteAsync(_host.Store, 70_000, 2);
        await DropCopiesAsync(later);
        Assert.That(await _host.Owned.BackupSource.ReadSliceAsync(later, 0, bytes, default), Is.EqualTo(StoreOutcome.Damaged));
    }

    [Test]
    public async Task Verify_calls_a_slice_unreadable_only_if_the_backup_does_not_have_it_either(
        [Values(StoreOutcome.Ok, StoreOutcome.Damaged, StoreOutcome.Unavailable)] StoreOutcome catalog)
    {
        // Reads stay unavailable, so that heal copies nothing back.
        _catalog = catalog;
        var result = await _host.VerifyAsync([_slice], default);
        Assert.That((result.Clean, result.Unreadable.Count), Is.EqualTo((false, catalog == StoreOutcome.Ok ? 0 : 1)));
    }

    Task<SliceRef[]?> IRestoredContent.FindLackingAsync(SliceRef[] slices, CancellationToken cancellation) =>
        Task.FromResult<SliceRef[]?>(_catalog switch { StoreOutcome.Ok => [], StoreOutcome.Damaged => slices, _ => null });

    Task<(StoreOutcome Outcome, byte[]? Content)> IRestoredContent.ReadAsync(SliceRef slice, bool isBulk, CancellationToken cancellation) =>
        Task.FromResult(_answer is var answer && answer == StoreOutcome.Ok ? (answer, _bytes) : (answer, (byte[]?)null));

    private async Task DropCopiesAsync(SliceRef slice)
    {
        await TestCluster.UntilAsync(async () => (await _host.VerifyAsync([slice], default)).Clean, "all nodes have the slice");
        foreach (var node in _cluster.Nodes)
            await node.Requests.DiscardSlicesAsync(new DiscardSlicesRequest(_host.Owned.Record.VolumeId, _host.Store.Epoch, new[] { slice.Id }), default);
    }
}
