using Gateway.Replication.Disks;
using Gateway.Replication.Rows;

namespace Gateway.Replication.Tests.Rows.Pages;

public sealed class PageFaultTests
{
    private const byte Wanted = 100;

    private static ReadOnlySpan<byte> Ending => "the end"u8;

    // A collection that waits for the reader has stopped all other threads, also the one that renews the lease.
    [Test]
    public async Task A_reader_that_waits_for_the_disk_does_not_stop_the_process([Values(500, 30_000)] int valueBytes)
    {
        using var disk = new StallingDisk();
        var directory = Path.Join(disk.Path, "rows");
        Write(directory, valueBytes);
        CacheAllButTheEnding(Path.Join(directory, LmdbDirectory.FileName));
        using var rows = LmdbRowStore.Open(directory, new LmdbOptions { CacheableBytes = 0 });
        using var snapshot = rows.OpenSnapshot();

        disk.Stall();
        var read = Task.Run(() => snapshot.TryGet([1, Wanted], out var value) && value.EndsWith(Ending));
        disk.AwaitRead();
        GC.Collect(0);

        Assert.That((read.IsCompleted, disk.Resume(), await read), Is.EqualTo((false, true, true)));
    }

    private static void Write(string directory, int valueBytes)
    {
        using var rows = LmdbRowStore.Open(directory);
        for (byte row = 1; row < 2 * Wanted; row++)
        {
            var writer = new RowBatchWriter();
            writer.Put([1, row], [.. new byte[valueBytes], .. row == Wanted ? Ending : []]);
            rows.Apply(new RowBatchReader(writer.Written), new AppliedPosition(row, 1, 1));
        }
    }

    private static void CacheAllButTheEnding(string path)
    {
        var pages = File.ReadAllBytes(path).Chunk(Environment.SystemPageSize).ToList();
        using var file = File.OpenHandle(path, options: FileOptions.RandomAccess);
        Assert.That(Libc.FAdvise(file, 0, 0, Libc.AdviseDontNeed), Is.Zero);
        foreach (var (number, page) in pages.Index())
        {
            if (page.AsSpan().IndexOf(Ending) < 0) RandomAccess.Read(file, page, (long)number * page.Length);
        }
    }
}
