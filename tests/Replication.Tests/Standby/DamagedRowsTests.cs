using Gateway.Replication.Owner;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;
using Gateway.Replication.Tests.Owner;
using Gateway.Replication.Tests.Rows;

namespace Gateway.Replication.Tests.Standby;

/// <summary>A volume whose gateway has damaged rows, or whose nodes have what such a gateway wrote.</summary>
[Parallelizable(ParallelScope.All), FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class DamagedRowsTests : IAsyncDisposable
{
    private static readonly byte[] Order = "pay 1000"u8.ToArray();
    private static readonly VolumeStoreOptions ManyHashes = new() { StateHashEvery = 4 };

    private readonly TestCluster _cluster = new();
    private TestGateway? _gateway;

    private string FilePath => Path.Join(_cluster.RowsDirectory, "data.mdb");

    private string FormerPath => Path.Join(_cluster.RowsDirectory, "former");

    [SetUp]
    public Task SetUp() => _cluster.StartNodesAsync();

    public async ValueTask DisposeAsync()
    {
        if (_gateway is not null) await _gateway.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Test]
    public async Task A_rotten_row_reaches_no_checkpoint_and_is_rebuilt([Values("checkpoint", "verify")] string finder)
    {
        var host = await _cluster.OpenAsync();
        await TestCluster.PutAsync(host.Store, "order", Order);

        // No search of the background work reads the rows between these.
        foreach (var neighbour in new[] { "a", "z" }) await TestCluster.PutAsync(host.Store, neighbour, [1]);
        await host.StopAsync();
        var owned = await ServeAsync();
        DamagedRows.Replace(FilePath, Order, "pay 9000"u8);

        if (finder == "checkpoint") Assert.That(await owned.CheckpointAsync(), Is.False);
        else Assert.That((await owned.VerifyAsync(null, default)).Differences[0].Node, Is.EqualTo("rows"));

        var next = await ServeAsync(after: owned);
        Assert.That(TestCluster.Get(next.Store, "order"), Is.EqualTo(Order));
        Assert.That((next.Status.CheckpointIndex, _gateway!.Status.RowDamage?.IsKept), Is.EqualTo((0UL, false)));
        Assert.That(Directory.Exists(FormerPath), Is.False);
    }

    [Test]
    public async Task Rows_that_do_not_add_up_reach_no_checkpoint()
    {
        await WriteAndStopAsync();
        ChangeMeta(meta => meta with { SetHash = meta.SetHash ^ 1 });
        var host = await _cluster.OpenAsync();

        Assert.That(await host.CheckpointAsync(), Is.False);
        Assert.That(await host.Stopped, Is.EqualTo(JournalStop.Broken));
        Assert.That(host.Status.CheckpointIndex, Is.Zero);
    }

    [Test]
    public async Task A_wrong_hash_in_the_journal_is_found_by_verify_and_then_stops_no_rebuild()
    {
        await WriteWrongHashesAsync();
        var host = await _cluster.OpenAsync(options => options with { Store = ManyHashes });

        Assert.That((await host.VerifyAsync(null, default)).Differences.Single().Problem, Does.Contain("wrong hash"));
        await TestCluster.UntilAsync(async () => (await host.VerifyAsync(null, default)).Clean, "the volume is clean");
        await host.StopAsync();
        _cluster.LoseRows();
        var rebuilt = await _cluster.OpenAsync(options => options with { Store = ManyHashes });
        Assert.That(TestCluster.Get(rebuilt.Store, "order"), Is.EqualTo(Order));
    }

    [Test]
    public async Task A_wrong_hash_in_the_journal_does_not_cost_the_last_rows_after_a_power_cut()
    {
        await WriteWrongHashesAsync();
        LmdbMark.WriteOpen(_cluster.RowsDirectory, "another boot");

        var owned = await ServeAsync();
        Assert.That(TestCluster.Get(owned.Store, "order"), Is.EqualTo(Order));
        Assert.That(_gateway!.Status.RowDamage?.IsKept, Is.True);
        await TestCluster.UntilAsync(async () => (await owned.VerifyAsync(null, default)).Clean, "the volume is clean");
    }

    [Test]
    public async Task Checkpoints_that_no_node_can_read_do_not_cost_the_last_rows_after_a_power_cut()
    {
        var host = await _cluster.OpenAsync();
        await TestCluster.PutAsync(host.Store, "order", Order);
        for (var round = 0; round < 12; round++) await TestCluster.PutAsync(host.Store, "filler", new byte[900_000]);
        await TestCluster.PutAsync(host.Store, "filler", [1]);
        for (var round = 0; round < 2; round++) Assert.That(await host.CheckpointAsync());
        await TestCluster.UntilAsync(
            () => _cluster.Nodes.All(node => node.Requests.Condition(new(host.Owned.Record.VolumeId)).BaseIndex > 0), "the journals are trimmed");
        await host.StopAsync();
        foreach (var node in _cluster.Nodes)
        {
            await node.StopAsync();
            foreach (var path in Directory.GetFiles(node.DataDirectory, "slices-*", SearchOption.AllDirectories)) File.Delete(path);
            await node.StartAsync();
        }

        LmdbMark.WriteOpen(_cluster.RowsDirectory, "another boot");
        var owned = await ServeAsync();
        Assert.That(TestCluster.Get(owned.Store, "order"), Is.EqualTo(Order));
        await TestCluster.UntilAsync(async () => (await owned.VerifyAsync(null, default)).Clean, "both checkpoints are new");
    }

    private async Task<OwnedVolume> ServeAsync(OwnedVolume? after = null)
    {
        if (_gateway is null)
        {
            _gateway = new TestGateway("gw", _cluster, _cluster.Control, _cluster.RowsDirectory, store: ManyHashes);
            _gateway.Start();
        }

        OwnedVolume? owned = null;
        await TestCluster.UntilAsync(() => (owned = _gateway.Lifecycle.Owned) is not null && owned != after, "the volume is served");
        return owned!;
    }

    private async Task WriteAndStopAsync()
    {
        var host = await _cluster.OpenAsync(options => options with { Store = ManyHashes });
        for (var round = 0; round < 10; round++) await TestCluster.PutAsync(host.Store, "order", Order);
        await host.StopAsync();
    }

    // As an owner did that had overwritten a rotten row. The rows themselves are right.
    private async Task WriteWrongHashesAsync()
    {
        await WriteAndStopAsync();
        ChangeMeta(meta => meta with { SetHash = unchecked(meta.SetHash + 1) });
        await WriteAndStopAsync();
        ChangeMeta(meta => meta with { SetHash = unchecked(meta.SetHash - 1) });
    }

    private void ChangeMeta(Func<LmdbMeta, LmdbMeta> change)
    {
        using var environment = new LmdbEnvironment(_cluster.RowsDirectory, new LmdbOptions(), new LmdbDamage(_cluster.RowsDirectory));
        var meta = change(environment.Version.Meta);
        environment.Write(transaction => meta.Write(transaction, environment.Table));
    }
}
