using Gateway.MemoryStores;
using Gateway.Replication.Store;
using Gateway.Replication.Tests.Owner;

namespace Gateway.Replication.Tests.Store.Layers;

[Parallelizable(ParallelScope.All)]
public sealed class LayeredCheckpointTests
{
    private const int RowBytes = 80;

    private static readonly VolumeStoreOptions Options = new() { LayeredBytesMin = 0 };

    [TestCase(1, 200, 1 << 20, 0)]
    [TestCase(2, 4000, 100, 2)]
    public async Task Each_checkpoint_has_the_rows_and_shares_no_slice_with_the_one_before(int seed, int count, int sortBytes, int level)
    {
        await using var volume = await StartAsync(count, Options with { DeltaSortBytes = sortBytes });
        var (random, all) = (new Random(seed), new List<Checkpoint> { await CheckpointAsync(volume) });
        for (var round = 0; round < 135; round++)
        {
            for (var change = 0; change < 4; change++) await ChangeAsync(volume, [random.Next(200)], deletes: random.Next(3) == 0);
            all.Add(await CheckpointAsync(volume));

            await AssertRestoresAsync(volume, all[^1]);
            Assert.That(volume.Slices.Stored, Is.EquivalentTo(all[^1].AllSlices.Concat(all[^2].AllSlices).Select(slice => slice.Id)));
        }

        Assert.That(all.Max(one => one.Layers.Count), Is.InRange(3, 15));
        Assert.That(all.SelectMany(one => one.Layers).Max(layer => layer.Level), Is.AtLeast(level));
    }

    [Test]
    public async Task Checkpoints_write_a_fixed_multiple_of_the_changed_rows([Values(5000, 50_000)] int count, [Values] bool grows)
    {
        const int rounds = 64, changed = 500;
        await using var volume = await StartAsync(count);
        var (random, before) = (new Random(1), volume.Slices.WrittenBytes);
        for (var round = 0; round < rounds; round++)
        {
            await ChangeAsync(volume, Enumerable.Range(count + round * changed, changed).Select(row => grows ? row : random.Next(count)));
            await CheckpointAsync(volume);
        }

        Assert.That((volume.Slices.WrittenBytes - before) / (double)(rounds * changed * RowBytes), Is.AtMost(8));
    }

    [Test]
    public async Task Content_that_has_left_the_rows_leaves_the_checkpoints_in_a_long_pause()
    {
        const int count = 200;
        var time = new ManualTime();
        await using var volume = await Volume.StartAsync(Options, time: time);
        await ChangeAsync(volume, Enumerable.Range(0, count));
        foreach (var row in Enumerable.Range(0, count)) await volume.Execute(context => context.Put([1, .. BitConverter.GetBytes(row)], new byte[2000]));
        for (var round = 0; round < ForgetCheckpoints.Kept; round++) await CheckpointAsync(volume);
        await ChangeAsync(volume, Enumerable.Range(0, count));

        await TestCluster.UntilAsync(
            () =>
            {
                time.Advance(TimeSpan.FromMilliseconds(500));
                return volume.Slices.StoredBytes < 3 * count * RowBytes;
            },
            "both checkpoints are small");
    }

    [Test]
    public async Task Layers_of_many_slices_are_merged()
    {
        await using var volume = await StartAsync(120_000, Options with { DeltaSortBytes = 1 << 20 });
        await ChangeAsync(volume, Enumerable.Range(0, 60_000).Select(row => row * 3));
        await ChangeAsync(volume, Enumerable.Range(0, 10_000).Select(row => row * 7), deletes: true);

        var manifest = await CheckpointAsync(volume);

        Assert.That(manifest.Layers.Select(layer => layer.Slices.Count), Is.EqualTo([3, 2]));
        await AssertRestoresAsync(volume, manifest);
    }

    [Test]
    public async Task A_base_is_written_instead_of_a_delta([Values("older gateway", "lost entry", "doubt", "deletions", "lost slice", "little space")] string reason)
    {
        await using var volume = await StartAsync(1000);
        var parent = await CheckpointAsync(volume);
        Assert.That((await CheckpointAsync(volume)).Layers, Has.Count.EqualTo(2));

        volume.AllowsDeltas = reason != "older gateway";
        if (reason == "lost entry") volume.LostEntry = volume.Journal.LastIndex;
        if (reason == "little space") volume.Slices.Space = new StoreSpace(1L << 40, 2 * parent.Bytes, 2 * parent.Bytes);
        if (reason == "doubt") volume.Store.DoubtCheckpoints(parent.BaseIndex);
        if (reason == "lost slice") volume.Slices.Corrupt(parent.AllSlices.First().Id);
        if (reason is "deletions" or "lost slice") await ChangeAsync(volume, Enumerable.Range(0, 600), deletes: true);
        var manifest = await CheckpointAsync(volume);

        Assert.That((manifest.Layers.Count, manifest.ToPayload()[0], volume.Slices.Stored.Count), Is.EqualTo((1, 1, 3)));
        await AssertRestoresAsync(volume, manifest);
    }

    [Test]
    public async Task A_base_is_written_once_a_layer_has_stayed_away_for_three_merges()
    {
        await using var volume = await StartAsync(1000);
        volume.Slices.Away = (await CheckpointAsync(volume)).AllSlices.First().Id;
        await CheckpointAsync(volume);
        await ChangeAsync(volume, Enumerable.Range(0, 600), deletes: true);

        Checkpoint?[] tries = [await CheckpointAsync(volume), await CheckpointAsync(volume), await CheckpointAsync(volume)];

        Assert.That(tries.Select(manifest => manifest?.Layers.Count ?? 0), Is.EqualTo([0, 0, 1]));
        await AssertRestoresAsync(volume, tries[^1]!);
    }

    [Test]
    public async Task A_row_that_differs_from_the_journal_reaches_no_delta()
    {
        await using var volume = await StartAsync(1000);
        await volume.Execute(context => context.Put([2], "pay 1000"u8));
        using (var rows = volume.Rows.OpenSnapshot())
        {
            Assert.That(rows.TryGet([2], out var value));
            System.Runtime.InteropServices.MemoryMarshal.GetReference(value) ^= 1;
        }

        Assert.That(await volume.Store.WriteCheckpointAsync(), Is.Null);
    }

    [Test]
    public async Task Real_nodes_give_the_journal_for_a_delta_and_the_layers_for_a_rebuild()
    {
        await using var cluster = new TestCluster();
        await cluster.StartNodesAsync();
        var host = await cluster.OpenAsync(options => options with { Store = Options, AllowDeltasAsync = _ => Task.FromResult(true) });
        for (var row = 0; row < 60; row++) await TestCluster.PutAsync(host.Store, $"row{row}", new byte[200_000]);
        for (byte round = 0; round < 4; round++)
        {
            await TestCluster.PutAsync(host.Store, "row1", [round]);
            await TestCluster.UntilAsync(host.CheckpointAsync, "a checkpoint is written");
        }

        using (var rows = host.Store.OpenSnapshot()) Assert.That(Checkpoint.ReadAll(rows).Select(one => one.Layers.Count), Is.All.AtLeast(2));
        await TestCluster.UntilAsync(
            () => cluster.Nodes.All(node => node.Requests.Condition(new(host.Owned.Record.VolumeId)).BaseIndex > 0), "the journals are trimmed");
        await TestCluster.UntilAsync(async () => (await host.VerifyAsync(null, default)).Clean, "the volume is clean");
        await host.StopAsync();
        cluster.LoseRows();

        Assert.That(TestCluster.Get((await cluster.OpenAsync()).Store, "row1"), Is.EqualTo(new byte[] { 3 }));
    }

    [Test]
    public async Task A_base_of_which_scrub_finds_no_intact_copy_is_replaced([Values(1, 3)] int nodes)
    {
        await using var cluster = new TestCluster(nodes);
        await cluster.StartNodesAsync();
        var host = await cluster.OpenAsync(options => options with { Store = Options, AllowDeltasAsync = _ => Task.FromResult(true) });
        byte[] value = [.. "a row of the base"u8, .. new byte[50_000]];
        await TestCluster.PutAsync(host.Store, "row", value);
        for (var round = 0; round < 4; round++) await TestCluster.UntilAsync(host.CheckpointAsync, "a checkpoint is written");
        await TestCluster.UntilAsync(async () => (await host.VerifyAsync(null, default)).Clean, "all nodes have them");
        var damaged = OldestBase();

        foreach (var node in cluster.Nodes) NodeFiles.FlipInside(node.DataDirectory, value, "slices-*");
        await host.ScrubAsync(default);

        await TestCluster.UntilAsync(() => OldestBase() > damaged, "the base is replaced");

        ulong OldestBase()
        {
            using var rows = host.Store.OpenSnapshot();
            return Checkpoint.ReadAll(rows).Min(kept => kept.BaseIndex);
        }
    }

    private static async Task<Volume> StartAsync(int count, VolumeStoreOptions? options = null)
    {
        var volume = await Volume.StartAsync(options ?? Options, time: new ManualTime());
        await ChangeAsync(volume, Enumerable.Range(0, count));
        for (var round = 0; round < ForgetCheckpoints.Kept; round++) await CheckpointAsync(volume);
        return volume;
    }

    private static async Task<Checkpoint> CheckpointAsync(Volume volume) => (await volume.Store.WriteCheckpointAsync())!;

    private static async Task ChangeAsync(Volume volume, IEnumerable<int> rows, bool deletes = false)
    {
        byte[] value = [.. BitConverter.GetBytes(volume.Journal.LastIndex), .. new byte[RowBytes - 16]];
        foreach (var part in rows.Chunk(5000))
        {
            await volume.Execute(context =>
            {
                foreach (var key in part.Select(row => (byte[])[1, .. BitConverter.GetBytes(row)]))
                {
                    if (deletes) context.Delete(key);
                    else context.Put(key, value);
                }
            });
        }
    }

    // A restore compares the count and the hash of the rows with the manifest, which has those of the volume.
    private static async Task AssertRestoresAsync(Volume volume, Checkpoint manifest)
    {
        using var rows = new MemoryRowStore();
        Assert.That(await Checkpoint.Read(manifest.ToPayload())!.RestoreAsync(volume.Slices, rows, default), Is.EqualTo(StoreOutcome.Ok));
    }
}
