using Gateway.MemoryStores;
using Gateway.Replication.Journal;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;
using Gateway.Replication.Tests.Owner;

namespace Gateway.Replication.Tests.Store;

public sealed class CheckpointTests
{
    private static readonly VolumeStoreOptions Options = new() { StateHashEvery = 50 };

    [Test]
    public async Task A_restored_checkpoint_and_the_journal_behind_it_are_the_rows()
    {
        await using var volume = await Volume.StartAsync(Options);
        var random = new Random(4);
        var model = new SortedDictionary<byte[], byte[]>(new Rows.ByteOrder());
        for (var i = 0; i < 200; i++) await volume.Execute(context => RandomMutation.Run(context, random, model));
        var manifest = await volume.Store.WriteCheckpointAsync();
        Assert.That(manifest, Is.Not.Null);
        for (var i = 0; i < 200; i++) await volume.Execute(context => RandomMutation.Run(context, random, model));
        volume.Journal.Stop(JournalStop.Fenced);

        var recorded = volume.Journal.Entries.Last(entry => entry.Type == JournalEntryType.Checkpoint);
        var read = Checkpoint.Read(recorded.Payload.Span)!;
        Assert.That(read.Position, Is.EqualTo(manifest!.Position));
        var rows = new MemoryRowStore();
        Assert.That(
            await read.RestoreAsync(volume.Slices, rows, default), Is.EqualTo(StoreOutcome.Ok));
        Assert.That((rows.Applied, rows.SetHash), Is.EqualTo((read.Position, read.SetHash)));

        var behind = volume.Journal.Entries.SkipWhile(entry => entry.Index <= read.Position.Index);
        await using var next = await Volume.StartAsync(Options, 2, behind, rows, volume.Slices);
        Assert.That(await next.Store.Ready);
        using var snapshot = next.Store.OpenSnapshot();
        RandomMutation.Check(snapshot, model);
        Assert.That(snapshot.SetHash, Is.EqualTo(volume.Rows.SetHash));
    }

    [Test]
    public async Task Two_generations_are_kept_and_the_journal_is_trimmed_behind_the_older()
    {
        await using var volume = await Volume.StartAsync(Options);
        var manifests = new List<Checkpoint>();
        for (byte round = 1; round <= 4; round++)
        {
            await volume.Execute(context => context.Put([1, round], new byte[100]));
            manifests.Add((await volume.Store.WriteCheckpointAsync())!);
            var older = round < 2 ? 0 : manifests[^2].Position.Index;
            Assert.That(volume.Journal.Trimmed, Is.EqualTo(older));
        }

        var kept = manifests.TakeLast(2).SelectMany(manifest => manifest.AllSlices).ToArray();
        Assert.That(volume.Slices.Stored, Is.EquivalentTo(kept.Select(slice => slice.Id)));
        using var snapshot = volume.Store.OpenSnapshot();
        Assert.That(
            Checkpoint.ReadAll(snapshot).Select(manifest => manifest.Position.Index),
            Is.EqualTo(manifests.TakeLast(2).Select(manifest => manifest.Position.Index)));
        var live = new SliceRef[16];
        Assert.That(live[..SystemRows.ReadLiveSlices(snapshot, null, live)], Is.EquivalentTo(kept));
    }

    [Test]
    public async Task The_journal_is_not_trimmed_past_the_rows_on_the_disk()
    {
        using var disk = new Rows.SmallFileSystem("tmpfs", 24);
        await using var volume = await Volume.StartAsync(Options, rows: LmdbRowStore.Open(disk.Path));
        disk.Fill();
        for (byte i = 0; i < 20; i++) await volume.Execute(context => context.Put([1, i], new byte[1_000_000]));

        for (var round = 0; round < 2; round++) Assert.That(await volume.Store.WriteCheckpointAsync(), Is.Not.Null);
        Assert.That(volume.Journal.Trimmed, Is.Zero);

        disk.MakeRoom();
        await volume.Store.WriteCheckpointAsync();
        Assert.That(volume.Journal.Trimmed, Is.GreaterThan(20));
    }

    [Test]
    public async Task A_checkpoint_is_due_when_the_journal_has_grown()
    {
        await using var volume = await Volume.StartAsync(
            Options with { CheckpointBytesMin = 20_000, CheckpointShare = 0.5 });
        for (byte i = 0; i < 40; i++) await volume.Execute(context => context.Put([1, i], new byte[3000]));
        var count = await CheckpointsAtLeast(volume, 1);
        for (byte i = 0; i < 200; i++) await volume.Execute(context => context.Put([1, 0], new byte[3000]));
        Assert.That(await CheckpointsAtLeast(volume, count + 1), Is.LessThan(20));
    }

    [Test]
    public async Task A_checkpoint_that_is_nearly_due_is_written_in_a_pause()
    {
        var time = new ManualTime();
        await using var volume = await Volume.StartAsync(
            Options with { CheckpointBytesMin = 20_000, CheckpointEarlyBytes = 10_000 }, time: time);
        await volume.Execute(context => context.Put([1], new byte[12_000]));

        await TestCluster.UntilAsync(
            () =>
            {
                time.Advance(TimeSpan.FromMilliseconds(500));
                return volume.Journal.Entries.Any(entry => entry.Type == JournalEntryType.Checkpoint);
            },
            "a checkpoint");
    }

    [Test]
    public async Task The_checkpoints_of_rows_that_are_mostly_deleted_are_replaced_in_a_pause([Values(0, 5)] int ticksWhileOneEnds)
    {
        var time = new ManualTime();
        await using var volume = await Volume.StartAsync(new VolumeStoreOptions { CheckpointShrunkBytesMin = 10_000 }, time: time);
        for (byte i = 0; i < 100; i++) await volume.Execute(context => context.Put([1, i], new byte[1000]));
        await volume.Store.WriteCheckpointAsync();
        for (byte i = 0; i < 95; i++) await volume.Execute(context => context.Delete([1, i]));
        volume.Journal.Trimming = () =>
        {
            for (var tick = 0; tick < ticksWhileOneEnds; tick++)
            {
                // An empty mutation returns when the sequencer has taken the tick. It needs another thread, because this one has a Cork set.
                time.Advance(TimeSpan.FromMilliseconds(500));
                Task.Run(async () => await volume.Execute(_ => { })).Wait();
            }
        };

        await TestCluster.UntilAsync(
            () =>
            {
                time.Advance(TimeSpan.FromMilliseconds(500));
                return volume.Slices.StoredBytes < 20_000;
            },
            "only small checkpoints are left");
    }

    [Test]
    public async Task A_journal_of_many_small_entries_is_let_go_in_a_long_pause()
    {
        var time = new ManualTime();
        await using var volume = await Volume.StartAsync(new VolumeStoreOptions { JournalRestBytes = 100_000 }, time: time);
        for (byte i = 0; i < 100; i++) await volume.Execute(context => context.Put([1, i], [i]));
        var last = volume.Rows.Applied.Index;

        await TestCluster.UntilAsync(
            () =>
            {
                time.Advance(TimeSpan.FromMilliseconds(500));
                return volume.Journal.Trimmed >= last;
            },
            "the journal is trimmed");
    }

    /// <summary>Or the journal would fill the disk before anything of it can be dropped.</summary>
    [Test]
    public async Task On_a_small_disk_a_checkpoint_is_due_earlier()
    {
        const long diskBytes = 32 << 20;
        var slices = new MemorySlices { Space = new StoreSpace(diskBytes, diskBytes, diskBytes) };
        await using var volume = await Volume.StartAsync(Options, slices: slices);
        for (byte i = 0; i < 20; i++) await volume.Execute(context => context.Put([1, i], new byte[128 << 10]));
        Assert.That(await CheckpointsAtLeast(volume, 1), Is.EqualTo(1));
    }

    [Test]
    public async Task A_checkpoint_that_cannot_be_written_leaves_nothing_behind()
    {
        await using var volume = await Volume.StartAsync(Options);
        await volume.Execute(context => context.Put([1], new byte[100]));
        volume.Slices.Space = new StoreSpace(100, 0, 0);
        Assert.That(await volume.Store.WriteCheckpointAsync(), Is.Null);
        Assert.That(volume.Slices.Stored, Is.Empty);
        Assert.That(volume.Journal.Entries.Any(entry => entry.Type == JournalEntryType.Checkpoint), Is.False);
        volume.Slices.Space = new StoreSpace(1 << 20, 1 << 20, 1 << 20);
        Assert.That(await volume.Store.WriteCheckpointAsync(), Is.Not.Null);
    }

    [Test]
    public async Task A_damaged_slice_leaves_empty_rows()
    {
        await using var volume = await Volume.StartAsync(Options);
        await volume.Execute(context => context.Put([1], new byte[100]));
        var manifest = (await volume.Store.WriteCheckpointAsync())!;
        volume.Slices.Corrupt(manifest.AllSlices.First().Id);
        using var rows = new MemoryRowStore();
        Assert.That(
            await manifest.RestoreAsync(volume.Slices, rows, default),
            Is.EqualTo(StoreOutcome.Damaged));
        Assert.That((rows.Count, rows.Applied), Is.EqualTo((0L, default(AppliedPosition))));
    }

    [Test]
    public async Task Rows_of_many_slices_come_back_in_an_lmdb_file()
    {
        await using var volume = await Volume.StartAsync(Options);
        var random = new Random(9);
        for (byte i = 0; i < 12; i++)
        {
            var value = new byte[1 << 20];
            random.NextBytes(value);
            await volume.Execute(context =>
            {
                context.Put([1, i], value);
                for (byte k = 0; k < 100; k++) context.Put([2, i, k], [k]);
            });
        }

        var manifest = (await volume.Store.WriteCheckpointAsync())!;
        Assert.That(manifest.AllSlices.Count(), Is.GreaterThan(3));
        var directory = Directory.CreateTempSubdirectory("rows-").FullName;
        using (var rows = LmdbRowStore.Open(directory))
        {
            Assert.That(
                await manifest.RestoreAsync(volume.Slices, rows, default),
                Is.EqualTo(StoreOutcome.Ok));
        }

        using (var rows = LmdbRowStore.Open(directory))
            Assert.That((rows.SetHash, rows.Applied), Is.EqualTo((manifest.SetHash, manifest.Position)));
        Directory.Delete(directory, recursive: true);
    }

    [Test]
    public async Task Rows_with_a_history_come_back_on_any_thread()
    {
        await using var volume = await Volume.StartAsync(Options);
        await volume.Store.ExecuteAsync(new SetHistory(1000, new RowKinds([1])));
        await volume.Execute(context => context.Put([1, 1], [1]));
        var manifest = (await volume.Store.WriteCheckpointAsync())!;
        Assert.That(manifest.AllSlices.Except(manifest.WithoutOldValues().AllSlices), Is.Not.Empty);
        var directory = Directory.CreateTempSubdirectory("rows-").FullName;
        var rows = LmdbRowStore.Open(directory);
        using var slices = new DistantSlices(volume.Slices);
        var restored = Task.Run(() => manifest.RestoreAsync(slices, rows, default).AsTask());
        await slices.AnswerAsync(restored).WaitAsync(TimeSpan.FromSeconds(20));
        Assert.That(await restored, Is.EqualTo(StoreOutcome.Ok));

        // The next writer is another thread, and must find the file unlocked.
        await Task.Factory.StartNew(() => rows.Apply(default, manifest.Position), TaskCreationOptions.LongRunning)
            .WaitAsync(TimeSpan.FromSeconds(20));
        rows.Dispose();
        Directory.Delete(directory, recursive: true);
    }

    [Test]
    public void Every_flipped_byte_of_a_manifest_is_seen([Values] bool hasHistory, [Values] bool hasDelta)
    {
        var slices = new[] { new SliceRef(new SliceId(1, 2), 3, 4), new SliceRef(new SliceId(1, 3), 5, 6) };
        var run = hasHistory ? new SlicedRun(8, slices[1..]) : null;
        var manifest = new Checkpoint(new AppliedPosition(7, 1, 9), 10, 11, 12, [new(slices, 10)]) { OpenRun = run };
        if (hasDelta) manifest = manifest with { Layers = [new(slices[..1], 9), new(slices[1..], 3, Level: 2)], BaseIndex = 5 };
        var payload = manifest.ToPayload();
        var read = Checkpoint.Read(payload)!;
        Assert.That((read.Position, read.Sum, read.JournalBytes, read.Bytes, read.OpenRunNumber), Is.EqualTo((manifest.Position, new RowSum(10, 11), 12L, 8L, run?.Number)));
        Assert.That((read.BaseIndex, read.Changes, read.Layers[^1].Level), Is.EqualTo((manifest.BaseIndex, manifest.Changes, manifest.Layers[^1].Level)));
        Assert.That(read.WithoutOldValues().AllSlices, Is.EqualTo(slices));
        Assert.That(read.AllSlices, Is.EqualTo(slices.Concat(run?.Slices ?? [])));
        for (var i = 0; i < payload.Length; i++)
        {
            payload[i] ^= 0x10;
            Assert.That(Checkpoint.Read(payload), Is.Null, $"Byte {i}.");
            payload[i] ^= 0x10;
            Assert.That(Checkpoint.Read(payload.AsSpan(0, i)), Is.Null, $"Cut at {i}.");
        }
    }

    private static async Task<int> CheckpointsAtLeast(Volume volume, int wanted)
    {
        while (true)
        {
            var count = volume.Journal.Entries.Count(entry => entry.Type == JournalEntryType.Checkpoint);
            if (count >= wanted) return count;
            await Task.Delay(1);
        }
    }
}
