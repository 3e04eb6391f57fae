using System.Buffers.Binary;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.Buffers;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Tests.Owner;
using Gateway.Replication.Tests.Store;

namespace Gateway.Replication.Tests.Rows.Buffers;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class BufferedFileTests : IDisposable
{
    private const byte Kind = (byte)'K';

    private readonly string _directory = Directory.CreateTempSubdirectory("rows-").FullName;
    private readonly ManualTime _time = new();

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    // Each entry is a moment and a run, so that the tables of the runs are used again and again.
    [Test]
    public async Task A_power_cut_leaves_the_rows_and_their_history_as_they_were_after_one_entry([Values("ext4", "xfs")] string type)
    {
        using var disk = new SmallFileSystem(type, 320);
        var (path, flushed) = (Path.Join(disk.Path, "rows"), 0u);
        for (var boot = 0; boot < 4; boot++)
        {
            using (var rows = LmdbRowStore.Open(path, new LmdbOptions { BootId = $"boot-{boot}", Time = _time }))
            {
                Assert.That((rows.DiscardReason, rows.Applied.Index), Is.EqualTo(((string?)null, (ulong)flushed)));
                for (var entry = 1u; entry <= flushed; entry++)
                {
                    using var then = rows.OpenHistory(MomentOf(entry))!;
                    Assert.That(then.TryGet(Key(7), out var value) ? BitConverter.ToUInt32(value) : 0, Is.EqualTo(entry));
                }

                for (var count = 0; count < 9; count++) ApplyMoment(rows, ++flushed);
                Assert.That(await rows.FlushAsync());
                for (var lost = 1u; lost <= 2 * boot; lost++) ApplyMoment(rows, flushed + lost);
                disk.CutPower();
                rows.Abandon();
            }

            disk.Remount();
        }
    }

    [Test]
    public async Task A_disk_that_fails_ends_the_flush_and_not_the_process()
    {
        using var disk = new SmallFileSystem("ext4", 64);
        var rows = LmdbRowStore.Open(Path.Join(disk.Path, "rows"), new LmdbOptions { Time = _time });
        Change(rows, [1]);
        Assert.That(await rows.FlushAsync());
        Change(rows, [2]);
        disk.CutPower();
        Assert.That(await rows.FlushAsync(), Is.False);
        rows.Dispose();
    }

    [Test]
    public async Task Few_changes_reach_the_file_after_half_a_minute()
    {
        using var rows = await OpenWithAsync(count: 1);
        var before = rows.UsedBytes;
        Change(rows, Enumerable.Range(0, 1000));
        Assert.That(rows.UsedBytes, Is.EqualTo(before));

        _time.Advance(TimeSpan.FromSeconds(30));

        await TestCluster.UntilAsync(() => rows.UsedBytes > before, "the buffer is flushed");
    }

    [Test]
    public async Task Many_changes_reach_the_file_in_a_pause_and_not_before()
    {
        using var rows = await OpenWithAsync(count: 1);
        var before = rows.UsedBytes;
        for (var second = 0; second < 10; second++)
        {
            Change(rows, Enumerable.Range(0, 10_000));
            _time.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.That(rows.UsedBytes, Is.EqualTo(before));
        _time.Advance(TimeSpan.FromSeconds(1));
        await TestCluster.UntilAsync(() => rows.UsedBytes > before, "the buffer is flushed");
    }

    [Test]
    public void A_crash_loses_no_more_than_the_limits_allow([Values("memory", "rows", "changes")] string limit)
    {
        LmdbOptions options = limit == "memory" ? new() { BufferBytes = 200 * 100 } : limit == "rows" ? new() { BufferRows = 200 } : new() { ReplayedBytes = 200 * 100 };
        using (var rows = LmdbRowStore.Open(_directory, options))
        {
            for (var row = 0; row < 2000; row++) Change(rows, [row]);
            rows.Abandon();
        }

        using var again = LmdbRowStore.Open(_directory, options);
        Assert.That(again.Count, Is.EqualTo(again.Applied.Index).And.AtLeast(2000 - 200));
    }

    [Test]
    public async Task A_long_reader_costs_no_pages_for_each_commit()
    {
        using var rows = await OpenWithAsync(count: 10_000);
        var before = rows.UsedBytes;
        using var reader = rows.OpenSnapshot();

        for (var row = 10_000; row < 15_000; row++) Change(rows, [row]);

        Assert.That(await rows.FlushAsync());
        Assert.That((rows.UsedBytes - before) / 5000, Is.LessThan(500));
    }

    [Test]
    public async Task Ascending_keys_fill_the_pages([Values(0, 7, 100)] int laterRows, [Values(18, 40, 100)] int valueBytes)
    {
        using var rows = await OpenWithAsync(count: 1, later: Enumerable.Range(1 << 30, laterRows));
        Change(rows, Enumerable.Range(0, 50_000), valueBytes);
        Assert.That(await rows.FlushAsync());

        // Key, value, checksum, and what LMDB needs for a row.
        Assert.That(50_000.0 * (5 + valueBytes + 4 + 11) / rows.UsedBytes, Is.GreaterThan(0.7));
    }

    [Test]
    public async Task Deleted_neighbours_are_one_gap_in_whatever_order_they_go()
    {
        using var rows = await OpenWithAsync(count: 1000);
        using var below = rows.OpenSnapshot();
        var (buffer, gone) = (new RowBuffer(), Enumerable.Range(0, 1000).Where(row => row != 900).ToArray());
        new Random(1).Shuffle(gone);

        foreach (var row in gone) buffer.Delete(0, Key(row), below.OpenCursor());

        var version = buffer.Publish(default);
        using var cursor = version.OpenCursor(0, below.OpenCursor());
        Assert.That(buffer.Trees.List(version[0].Gaps).Count(), Is.EqualTo(2));
        Assert.That(cursor.MoveNext() && cursor.Key.SequenceEqual(Key(900)) && !cursor.MoveNext());
    }

    private static byte[] Key(int row) => [Kind, .. BitConverter.GetBytes(BinaryPrimitives.ReverseEndianness(row))];

    private static Moment MomentOf(uint entry) => new(100 + entry, entry, 0, entry);

    private static void ApplyMoment(LmdbRowStore rows, uint entry)
    {
        var batch = new RowBatchWriter();
        batch.Put(HistoryRow.Key, new HistoryRow(1, 1, 100, 100, 1, new RowKinds([Kind])).ToValue());
        foreach (var (key, value) in MomentOf(entry).ToRows()) batch.Put(key, value);
        for (var row = 0; row < 500; row++) batch.Put(Key(row), BitConverter.GetBytes(entry));
        rows.Apply(new RowBatchReader(batch.Written), new AppliedPosition(entry, 1, 1));
    }

    private static void Change(LmdbRowStore rows, IEnumerable<int> changed, int valueBytes = 100)
    {
        var batch = new RowBatchWriter();
        foreach (var row in changed) batch.Put(Key(row), new byte[valueBytes]);
        rows.Apply(new RowBatchReader(batch.Written), new AppliedPosition(rows.Applied.Index + 1, 1, 1));
    }

    private async Task<LmdbRowStore> OpenWithAsync(int count, IEnumerable<int>? later = null)
    {
        var rows = LmdbRowStore.Open(_directory, new LmdbOptions { Time = _time });
        Change(rows, Enumerable.Range(0, count).Concat(later ?? []));
        Assert.That(await rows.FlushAsync());
        return rows;
    }
}
