using System.Text;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;

namespace Gateway.Replication.Tests.Rows;

/// <summary>Bits that rot in the files of the rows, and the rows that are kept while others are built.</summary>
[Parallelizable(ParallelScope.All), FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class RowDamageTests : IDisposable
{
    private const int RowsCount = 2000;

    private static readonly LmdbOptions Options = new() { MapBytes = 32 << 20, BootId = "boot-1" };

    private readonly string _directory = Directory.CreateTempSubdirectory("rows-").FullName;

    private string FilePath => Path.Join(_directory, "data.mdb");

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Test]
    public void A_rotten_value_is_not_returned([Values("get", "seek", "walk")] string way)
    {
        using var rows = Open();
        Fill(rows);
        DamagedRows.Replace(FilePath, "pay 1000"u8, "pay 9000"u8);

        using var snapshot = rows.OpenSnapshot();
        using var cursor = snapshot.OpenCursor();
        Assert.That(
            () => way == "get" ? snapshot.TryGet(Key(1000), out _) : way == "seek" ? cursor.Seek(Key(1000)) : RowSum.Read(snapshot, default).Count > 0,
            Throws.TypeOf<LmdbException>().With.Property("IsDamage").True);
        Assert.That(rows.Damaged.IsCompleted);
    }

    [Test]
    public void A_rotten_row_is_not_overwritten_because_that_would_spoil_the_hash([Values] bool isKey)
    {
        using var rows = Open();
        Fill(rows);
        DamagedRows.Replace(FilePath, isKey ? "key1000"u8 : "pay 1000"u8, isKey ? "key9000"u8 : "pay 9000"u8);

        Assert.That(() => Put(rows, Key(1000), "paid"u8), Throws.TypeOf<LmdbException>());
        Assert.That(rows.Damaged.IsCompleted);
    }

    // Some of these keys are in the pages above the leaves too.
    [Test]
    public void A_rotten_key_hides_no_row([Values("aey", "zey")] string rotten)
    {
        using var rows = Open();
        Fill(rows);
        for (var row = 100; row < 400; row++)
        {
            var damaged = Encoding.ASCII.GetBytes($"{rotten}{row:d4}");
            ReplaceInPlace(rows, Key(row), damaged);
            using (var snapshot = rows.OpenSnapshot())
            {
                using var cursor = snapshot.OpenCursor();
                foreach (var wanted in Enumerable.Range(row - 100, 200).Select(Key))
                {
                    Assert.That(HoldsOrIsDamage(() => snapshot.TryGet(wanted, out _)));
                    Assert.That(HoldsOrIsDamage(() => cursor.Seek(wanted) && cursor.Key.SequenceEqual(wanted)));
                }
            }

            ReplaceInPlace(rows, damaged, Key(row));
        }
    }

    [Test]
    public void A_rotten_old_value_is_found_in_the_file_of_a_run()
    {
        using var rows = Open();
        var writer = new RowBatchWriter();
        writer.Put(HistoryRow.Key, new HistoryRow(1, 1, 5, 100, 1, new RowKinds([1])).ToValue());
        rows.Apply(new RowBatchReader(writer.Written), new AppliedPosition(1, 1, 1));
        writer.Clear();
        var key = new byte[OldValueKey.BytesMax];
        writer.Put(key.AsSpan(0, OldValueKey.Write([1, 2], 3, key)), "pay 1000"u8);
        rows.AddRun(3, [writer.Written.ToArray()]);
        DamagedRows.Replace(Directory.GetFiles(Path.Join(_directory, "runs")).Single(), "pay 1000"u8, "pay 9000"u8);

        using var snapshot = rows.OpenSnapshot();
        Assert.That(() => snapshot.OpenRun(3)!.Seek(default), Throws.TypeOf<LmdbException>());
        Assert.That(rows.Damaged.IsCompleted);
    }

    [Test]
    public void A_rotten_position_is_not_believed([Values] bool isKey)
    {
        using (var rows = Open())
        {
            Fill(rows);
            rows.Apply(new RowBatchReader(default), new AppliedPosition(2, 1, BitConverter.ToUInt64("CHAIN123"u8)));
        }

        byte[] key = [.. Enumerable.Repeat((byte)0xFF, 8), 3, 0, 0, 0, 0, 0, 0, 0];
        if (isKey) DamagedRows.Replace(FilePath, key, [0xFE]);
        else DamagedRows.Replace(FilePath, "CHAIN123"u8, "CHAIN124"u8);

        using var again = Open();
        using var snapshot = again.OpenSnapshot();
        Assert.That((again.Applied.Index, RowSum.Read(snapshot, default).Count, again.HasFoundDamage), Is.EqualTo((0UL, 0L, true)));
    }

    [Test]
    public async Task Rows_stay_through_any_number_of_failed_rebuilds([Values] bool isCrash)
    {
        using (var rows = Open())
        {
            Fill(rows);
            if (!isCrash) rows.Clear();
        }

        for (var attempt = 0; attempt < 2; attempt++)
        {
            if (isCrash) LmdbMark.WriteOpen(_directory, "boot-0");
            using var rows = Open();
            Assert.That((rows.Count, rows.HasFormer), Is.EqualTo((0L, true)));
            Put(rows, Key(1), "of a rebuild"u8);
            rows.Clear();
        }

        using var last = Open();
        Assert.That(last.TryRestoreFormer(position => position.Index > 1), Is.False);
        Assert.That(last.TryRestoreFormer(_ => true));
        Assert.That((last.Count, last.Applied.Index, last.UncheckedThrough), Is.EqualTo(((long)RowsCount, 1UL, 1UL)));
        await last.DropFormerAsync();
        Assert.That(Directory.Exists(Path.Join(_directory, "former")), Is.False);
    }

    [Test]
    public void Former_rows_that_are_damaged_are_kept_and_not_used()
    {
        using var rows = Open();
        Fill(rows);
        DamagedRows.Replace(FilePath, "pay 1000"u8, "pay 9000"u8);
        rows.Clear();

        Assert.That((rows.TryRestoreFormer(_ => true), rows.Count, rows.HasFormer), Is.EqualTo((false, 0L, true)));
    }

    // The files are what a process leaves that ends while it reads.
    [TestCase(2, true)]
    [TestCase(3, false)]
    public void Former_rows_are_read_again_after_a_kill_but_not_for_ever(int kills, bool isRestored)
    {
        using var rows = Open();
        Fill(rows);
        rows.Clear();
        for (var kill = 1; kill <= kills; kill++) File.Create(Path.Join(_directory, "former", $"reading{kill}")).Dispose();

        Assert.That(rows.TryRestoreFormer(_ => true), Is.EqualTo(isRestored));
        Assert.That(Directory.GetFiles(Path.Join(_directory, "former"), "reading*"), Has.Length.EqualTo(isRestored ? 0 : kills));
    }

    [Test]
    public void Whole_rows_that_have_ended_the_process_are_not_converted_at_every_start()
    {
        using (var rows = Open()) Fill(rows);
        new FormerRows(_directory, Options).TakeWhole(FilePath, Path.Join(_directory, "runs"));
        for (var crash = 1; crash <= 3; crash++) File.Create(Path.Join(_directory, "former", $"reading{crash}")).Dispose();

        using var again = Open();
        Assert.That((again.Count, again.HasFormer, again.HasFoundDamage), Is.EqualTo((0L, true, true)));
    }

    // Otherwise SIGBUS ends the process.
    [Test]
    public void A_rotten_length_is_not_followed_in_rows_without_checksums()
    {
        using (var rows = Open()) Fill(rows);
        DamagedRows.Replace(FilePath, [29, 0, 0, 0, 0, 0, 7, 0, .. Key(1000)], [29, 0, 0, 0x40]);

        var damage = new LmdbDamage(_directory) { HasChecksums = false };
        using var environment = new LmdbEnvironment(_directory, Options, damage);
        using var runs = new RunFiles(Path.Join(_directory, "runs"), damage);
        using var snapshot = new LmdbSnapshot(environment, environment.Enter(), runs);
        Assert.That(() => snapshot.TryGet(Key(1000), out _), Throws.TypeOf<LmdbException>().With.Property("IsDamage").True);
    }

    [Test]
    public async Task A_snapshot_outlives_the_file_that_is_set_aside()
    {
        using var rows = Open();
        Fill(rows);
        using (var before = rows.OpenSnapshot())
        {
            rows.Clear();
            await rows.DropFormerAsync();
            Assert.That(RowSum.Read(before, default).Count, Is.EqualTo(RowsCount));
        }

        Assert.That(OpenFiles.Below(Path.Join(_directory, "former")), Is.Empty);
    }

    private static byte[] Key(int row) => Encoding.ASCII.GetBytes($"key{row:d4}");

    private static bool HoldsOrIsDamage(Func<bool> read)
    {
        try
        {
            return read();
        }
        catch (LmdbException failure)
        {
            return failure.IsDamage;
        }
    }

    private static void Fill(LmdbRowStore rows)
    {
        var writer = new RowBatchWriter();
        for (var row = 0; row < RowsCount; row++) writer.Put(Key(row), Encoding.ASCII.GetBytes($"pay {row:d4} and nothing else"));
        rows.Apply(new RowBatchReader(writer.Written), new AppliedPosition(1, 1, 1));
        Assert.That(rows.FlushAsync, Is.True);
    }

    private static void Put(LmdbRowStore rows, byte[] key, ReadOnlySpan<byte> value)
    {
        var writer = new RowBatchWriter();
        writer.Put(key, value);
        rows.Apply(new RowBatchReader(writer.Written), new AppliedPosition(rows.Applied.Index + 1, 1, 1));
    }

    private void ReplaceInPlace(LmdbRowStore rows, byte[] before, byte[] after) => DamagedRows.Replace(FilePath, before, after, rows.UsedBytes);

    private LmdbRowStore Open() => LmdbRowStore.Open(_directory, Options);
}
