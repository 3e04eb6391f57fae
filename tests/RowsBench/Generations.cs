using System.Buffers;
using System.Text;
using Gateway.FileSystem;
using Gateway.FileSystem.Trees;
using Gateway.MemoryStores;
using Gateway.Replication.Owner.Upkeep;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.RowsBench;

/// <summary>
/// Replaces all files once a day, by a clock that jumps, with a day of history and three daily snapshots. The rows are on the disk; journal and
/// slices are in memory.
/// </summary>
internal static class Generations
{
    private const int Count = 20;
    private const int StepsPerDay = 144;

    private static readonly ReadOnlySequence<byte> Content = new(new byte[1000]);

    public static async Task RunAsync(string directory, int files)
    {
        var (clock, journal, slices) = (new JumpingClock(), new MemoryJournal(1, keep: false), new MemorySlices());
        using var file = LmdbRowStore.Open(directory);
        using var rows = new CountingRows(file);
        await using var store = new VolumeStore(rows, journal, slices, new(), clock, NullLogger<VolumeStore>.Instance);
        journal.Start(store.Listener, 0);
        await store.Ready;
        var writers = new PatientStore(store, clock) { Forecast = new SpaceForecast(slices, store.Released, () => slices.WrittenBytes, clock) };
        var upkeep = new HistoryUpkeep(rows, store, slices, clock, NullLogger.Instance) { Writers = writers };
        await using var tree = await FileTree.OpenAsync(writers, new() { BackgroundPeriod = TimeSpan.Zero }, clock, NullLogger.Instance);
        Require(await tree.History!.KeepAsync(TimeSpan.FromDays(1)));
        Require(await tree.History.Snapshots.SetScheduleAsync(new SnapshotSchedule(0, Daily: 3, 0, 0)));

        for (var generation = 1; generation <= Count; generation++)
        {
            foreach (var some in Enumerable.Range(0, files).Chunk(256)) await Task.WhenAll(some.Select(one => ReplaceAsync(tree, generation, one)));
            var moves = rows.Moves;
            for (var step = 0; step < StepsPerDay; step++)
            {
                // One change in each step keeps the floor moving.
                clock.Jump(TimeSpan.FromDays(1) / StepsPerDay);
                await ReplaceAsync(tree, (generation - 1) * StepsPerDay + step + 1, file: -1);
                await tree.RunBackgroundRoundAsync();
                await upkeep.LookAsync(default);
            }

            moves = rows.Moves - moves;
            await store.WriteCheckpointAsync();
            if (generation % 5 != 0) continue;

            var onDisk = new DirectoryInfo(directory).EnumerateFiles("*", SearchOption.AllDirectories).Sum(one => one.Length);
            await Console.Out.WriteLineAsync(
                $"{files,7:N0} files, generation {generation,2}: {rows.Count,9:N0} rows in {onDisk >> 20,4:N0} MiB; slices {slices.StoredBytes >> 20,4:N0} MiB;"
                + $" other heap {(GC.GetTotalMemory(forceFullCollection: true) - slices.StoredBytes) >> 20,4:N0} MiB; {moves,11:N0} rows scanned in the day");
        }
    }

    private static async Task ReplaceAsync(FileTree tree, int generation, int file)
    {
        if (generation > 1) Require((await tree.Names.RemoveAsync(tree.Root, NameOf(generation - 1), Caller.Root)).Status);
        var made = await tree.Inodes.CreateAsync(tree.Root, NameOf(generation), CreateMode.Guarded, new() { Mode = 0x1A4 }, 0, Caller.Root);
        Require(made.Status);
        Require((await tree.Writer.WriteAsync(made.Inode.After!.Value.Inode, 0, Content, WriteStability.FileSync, Caller.Root, DataAccess.OwnerOverride)).Status);

        byte[] NameOf(int number) => Encoding.ASCII.GetBytes($"{number}.{file}");
    }

    private static void Require(FileStatus status)
    {
        if (status != FileStatus.Ok) throw new IOException($"A change has failed: {status}.");
    }

    private sealed class JumpingClock : TimeProvider
    {
        private TimeSpan _ahead;

        public void Jump(TimeSpan by) => _ahead += by;

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + _ahead;

        public override long GetTimestamp() => base.GetTimestamp() + (long)_ahead.TotalSeconds * TimestampFrequency;
    }
}
