using System.Text;
using Gateway.Replication.Disks;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;

namespace Gateway.Replication.Tests.Rows;

// With small buffers the rows are spread over both of them and the file.
[TestFixture(100)]
[TestFixture(100_000)]
public sealed class LmdbRowStoreTests(int bufferRows) : RowStoreConformance
{
    private LmdbOptions Options { get; } = new() { MapBytes = 32 << 20, BootId = "boot-1", BufferRows = bufferRows };

    private readonly List<string> _directories = [];
    private string _directory = "";

    [Test]
    public void What_was_flushed_survives_the_process_and_what_was_staged_does_not()
    {
        Apply(7, ("a", "1"), ("b", "2"));
        var writer = new RowBatchWriter();
        writer.Put("c"u8, "3"u8);
        Store.Stage(new RowBatchReader(writer.Written), new AppliedPosition(8, 1, 8));

        using var copy = LmdbRowStore.Open(CopyAsAfterKill(), Options);
        Assert.That((copy.Applied.Index, copy.Count), Is.EqualTo((7UL, 2L)));
        Assert.That(copy.SetHash, Is.EqualTo(unchecked(RowHash.Of("a"u8, "1"u8) + RowHash.Of("b"u8, "2"u8))));
    }

    [Test]
    public async Task The_kernel_reads_ahead_until_the_file_outgrows_the_memory()
    {
        var directory = NewDirectory();
        using var rows = LmdbRowStore.Open(directory, Options with { CacheableBytes = 1 << 20 });
        Assert.That(ReadsAhead());

        Fill(rows, 1200);
        await rows.FlushAsync();
        Assert.That(ReadsAhead(), Is.False);

        // "rr" marks a map for random reads: proc_pid_smaps(5).
        bool ReadsAhead() => File.ReadAllText("/proc/self/smaps").Split(Path.Join(directory, "data.mdb")).Skip(1)
            .Any(map => !map.Split("VmFlags:")[1].Split('\n')[0].Contains(" rr", StringComparison.Ordinal));
    }

    [Test]
    public void A_prepared_batch_counts_only_when_it_is_staged()
    {
        Apply(7, ("a", "1"));
        var writer = new RowBatchWriter();
        writer.Put("b"u8, "2"u8);
        Store.Prepare(new RowBatchReader(writer.Written));
        Assert.That((Store.Applied.Index, Store.Count), Is.EqualTo((7UL, 1L)));
        using (var early = Store.OpenSnapshot()) Assert.That(early.TryGet("b"u8, out _), Is.False);
        using (var killed = LmdbRowStore.Open(CopyAsAfterKill(), Options)) Assert.That(killed.Count, Is.EqualTo(1));

        Apply(8, ("b", "2"));
        using var late = Store.OpenSnapshot();
        Assert.That((late.Position.Index, late.Count, late.TryGet("b"u8, out _)), Is.EqualTo((8UL, 2L, true)));
    }

    [Test]
    public void Rows_that_an_earlier_version_left_open_count_only_during_that_boot([Values("boot-1", "boot-0")] string boot)
    {
        Apply(7, ("a", "1"));
        var directory = CopyAsAfterKill();
        LmdbMark.WriteOpen(directory, boot);
        using var copy = LmdbRowStore.Open(directory, Options);
        Assert.That(copy.Count, Is.EqualTo(boot == Options.BootId ? 1 : 0));
    }

    [Test]
    public void Rows_are_set_aside_when_the_process_keeps_dying_but_not_the_machine([Values] bool reboots)
    {
        Apply(7, ("a", "1"));
        Store.Dispose();
        var (path, counts) = (Path.Join(_directory, "mark"), new List<long>());
        for (var start = 0; start < 6; start++)
        {
            byte[] open;
            using (var rows = LmdbRowStore.Open(_directory, Options with { BootId = reboots ? $"boot-{start}" : "boot" }))
            {
                counts.Add(rows.Count);
                open = File.ReadAllBytes(path);
            }

            File.WriteAllBytes(path, open);
        }

        Assert.That(counts, Is.EqualTo([1, 1, 1, 1, 1, reboots ? 1 : 0]));
    }

    [Test]
    public void Rows_closed_in_order_survive_the_machine()
    {
        Apply(7, ("a", "1"));
        Store.Dispose();
        using (var next = LmdbRowStore.Open(_directory, Options with { BootId = "boot-2" }))
            Assert.That(next.Applied.Index, Is.EqualTo(7));

        // And the clean mark does not outlive the next opening.
        using var again = LmdbRowStore.Open(_directory, Options with { BootId = "boot-2" });
        var copied = Copy(_directory);
        using var copy = LmdbRowStore.Open(copied, Options with { BootId = "boot-3" });
        Assert.That(copy.Count, Is.Zero);
    }

    [Test]
    public void Old_values_survive_what_the_rows_survive()
    {
        var writer = new RowBatchWriter();
        writer.Put(HistoryRow.Key, new HistoryRow(1, 1, 5, 100, 1, new RowKinds([1])).ToValue());
        PutMoment(writer, new Moment(5, 1, 0, 4));
        Store.Apply(new RowBatchReader(writer.Written), new AppliedPosition(7, 1, 1));
        Store.AddRun(3, []);
        var (killed, copied) = (CopyAsAfterKill(), Copy(_directory));
        using (var rows = LmdbRowStore.Open(killed, Options)) Assert.That(rows.HasRun(3));
        using (var rows = LmdbRowStore.Open(copied, Options)) Assert.That(rows.HasRun(3), Is.False);

        Store.Dispose();
        using var next = LmdbRowStore.Open(_directory, Options with { BootId = "boot-2" });
        Assert.That(next.HasRun(3));
    }

    [Test]
    public void A_rebuild_that_did_not_end_is_discarded()
    {
        var writer = new RowBatchWriter();
        writer.Put("a"u8, "1"u8);
        Store.Apply(new RowBatchReader(writer.Written), default);
        using var copy = LmdbRowStore.Open(CopyAsAfterKill(), Options);
        Assert.That(copy.Count, Is.Zero);
    }

    [Test]
    public void A_file_of_noise_is_discarded()
    {
        Apply(7, ("a", "1"));
        var directory = CopyAsAfterKill();
        var noise = new byte[64 << 10];
        new Random(3).NextBytes(noise);
        File.WriteAllBytes(Path.Join(directory, "data.mdb"), noise);
        using var copy = LmdbRowStore.Open(directory, Options);
        Assert.That(copy.Count, Is.Zero);
    }

    [Test]
    public void Rows_survive_their_closing_whatever_the_size_of_a_page([Values(4096, 16384, 32768)] int pageBytes)
    {
        var directory = NewDirectoryWithPages(pageBytes);
        using (var rows = LmdbRowStore.Open(directory, Options)) Fill(rows, 1000);
        Assert.That(BitConverter.ToInt32(File.ReadAllBytes(Path.Join(directory, "data.mdb")), 40), Is.EqualTo(pageBytes));

        using var again = LmdbRowStore.Open(directory, Options);
        Assert.That(Walk(again), Is.EqualTo(1000));
    }

    [Test]
    public void A_file_that_was_cut_off_is_discarded()
    {
        var directory = NewDirectoryWithPages(16384);
        using (var rows = LmdbRowStore.Open(directory, Options)) Fill(rows, 1000);
        using (var file = File.OpenWrite(Path.Join(directory, "data.mdb"))) file.SetLength(file.Length / 4);

        using var again = LmdbRowStore.Open(directory, Options);
        Assert.That((again.Applied.Index, Walk(again)), Is.EqualTo((0UL, 0)));
    }

    [Test]
    public void Rows_that_were_copied_while_in_use_are_discarded_and_closed_ones_are_not()
    {
        Apply(7, ("a", "1"));
        using (var copy = LmdbRowStore.Open(Copy(_directory), Options)) Assert.That(copy.Count, Is.Zero);

        var restored = CopyAsAfterKill();
        File.SetLastWriteTimeUtc(Path.Join(restored, "mark"), DateTime.UnixEpoch);
        using (var copy = LmdbRowStore.Open(restored, Options)) Assert.That(copy.Count, Is.Zero);

        Store.Dispose();
        using (var copy = LmdbRowStore.Open(Copy(_directory), Options)) Assert.That(copy.Count, Is.EqualTo(1));
    }

    [Test]
    public void Rows_in_which_a_reader_meets_damage_are_discarded()
    {
        var directory = NewDirectory();
        using (var rows = LmdbRowStore.Open(directory, Options)) Fill(rows, 1000);
        DamagedRows.ClearPagesOf(directory, "000500"u8);
        using (var rows = LmdbRowStore.Open(directory, Options))
        {
            using (var snapshot = rows.OpenSnapshot()) Assert.That(() => snapshot.TryGet("000500"u8, out _), Throws.TypeOf<LmdbException>());
            Assert.That(rows.Damaged.IsCompleted);
        }

        using var again = LmdbRowStore.Open(directory, Options);
        Assert.That(again.Count, Is.Zero);
    }

    [Test]
    public void A_file_of_a_run_that_cannot_be_opened_is_discarded_with_the_rows()
    {
        Apply(7, ("a", "1"));
        Store.Dispose();
        File.WriteAllBytes(Path.Join(_directory, "runs", RunFile.NameOf(1, 1, 1)), new byte[64 << 10]);
        using var again = LmdbRowStore.Open(_directory, Options);
        Assert.That((again.Count, again.HasRun(1)), Is.EqualTo((0L, false)));
    }

    [Test]
    public void The_space_of_deleted_rows_is_given_back_when_the_file_is_opened()
    {
        var directory = NewDirectory();
        ulong hash;
        using (var rows = LmdbRowStore.Open(directory, Options))
        {
            Fill(rows, 16_000);
            Assert.That(rows.FlushAsync, Is.True);
            Fill(rows, 15_800, deletes: true);
            hash = rows.SetHash;
        }

        using var again = LmdbRowStore.Open(directory, Options);
        Assert.That(again.UsedBytes, Is.LessThan(1 << 20));
        Assert.That((Walk(again), again.SetHash), Is.EqualTo((200, hash)));
        Fill(again, 200);
        Assert.That(Walk(again), Is.EqualTo(400));
    }

    [Test]
    public void The_file_is_as_long_as_the_rows_need_however_often_it_is_opened()
    {
        Apply(7, ("a", "1"));
        Store.Dispose();
        var path = Path.Join(_directory, "data.mdb");

        // As the first release left them: a length of its own making, and a table of readers.
        using (var longer = File.OpenWrite(path)) longer.SetLength(128L << 30);
        File.WriteAllBytes(Path.Join(_directory, "lock.mdb"), new byte[8192]);
        for (var start = 0; start < 4; start++)
        {
            using (var rows = LmdbRowStore.Open(_directory, Options))
            {
                Assert.That(rows.Applied.Index, Is.EqualTo(7));
                Assert.That(new FileInfo(path).Length, Is.LessThanOrEqualTo(Options.MapBytes));
            }

            Assert.That(new FileInfo(path).Length, Is.LessThan(1 << 20), "closed, it ends with the rows");
        }
    }

    [Test]
    public void A_file_of_more_rows_than_the_first_map_holds_is_opened_and_grows()
    {
        Store.Dispose();
        var writer = new RowBatchWriter();
        for (var start = 0UL; start < 4; start++)
        {
            using var rows = LmdbRowStore.Open(_directory, Options with { MapBytes = 1 << 20 });
            Assert.That(rows.Count, Is.EqualTo(start * 1000));
            for (var index = start * 10; index < start * 10 + 10; index++)
            {
                writer.Clear();
                for (var i = 0; i < 100; i++) writer.Put(Encoding.ASCII.GetBytes($"{index:d6}-{i}"), new byte[1000]);
                rows.Apply(new RowBatchReader(writer.Written), new AppliedPosition(index + 1, 1, 1));
            }
        }
    }

    [Test]
    public void Rows_that_cannot_be_opened_leave_no_file_open()
    {
        var directory = NewDirectory();
        Directory.CreateDirectory(directory);
        File.WriteAllText(Path.Join(directory, "runs"), "");
        Assert.That(() => LmdbRowStore.Open(directory, Options), Throws.TypeOf<DiskException>());
        Assert.That(OpenFiles.Below(directory), Is.Empty);
    }

    [Test]
    public void A_directory_is_opened_once() =>
        Assert.That(() => LmdbRowStore.Open(_directory, Options), Throws.InstanceOf<IOException>());

    [Test]
    public void The_map_grows_under_readers()
    {
        using var small = LmdbRowStore.Open(NewDirectory(), Options with { MapBytes = 1 << 20, BufferRows = 1000 });
        var writer = new RowBatchWriter();
        var value = new byte[1000];
        var stop = 0;
        var reader = Task.Run(() =>
        {
            var rounds = 0;
            for (; Volatile.Read(ref stop) == 0; rounds++)
            {
                using var snapshot = small.OpenSnapshot();
                using var cursor = snapshot.OpenCursor();
                var count = 0L;
                for (var found = cursor.Seek(default); found && count < 50; found = cursor.MoveNext()) count++;
                if (count != Math.Min(snapshot.Count, 50)) return -1;
            }

            return rounds;
        });
        for (var index = 1UL; index <= 800; index++)
        {
            writer.Clear();
            for (var i = 0; i < 20; i++) writer.Put(Encoding.ASCII.GetBytes($"{index:d6}-{i}"), value);
            small.Apply(new RowBatchReader(writer.Written), new AppliedPosition(index, 1, 1));
        }

        Volatile.Write(ref stop, 1);
        Assert.That(reader.GetAwaiter().GetResult(), Is.GreaterThanOrEqualTo(0));
        Assert.That(small.Count, Is.EqualTo(16_000));
        Assert.That(small.UsedBytes, Is.GreaterThan(10 << 20));
    }

    [Test]
    public void The_map_grows_while_a_reader_keeps_its_rows()
    {
        using var small = LmdbRowStore.Open(NewDirectory(), Options with { MapBytes = 2 << 20, BufferRows = 100 });
        Fill(small, 200);
        Assert.That(small.FlushAsync, Is.True);
        using var pinning = small.OpenSnapshot();
        Fill(small, 200, deletes: true);
        Fill(small, 4000);
        Assert.That((RowSum.Read(pinning, default), Walk(small)), Is.EqualTo((new RowSum(200, pinning.SetHash), 4000)));
    }

    [Test]
    public void The_map_has_a_terabyte_and_the_file_does_not()
    {
        if (LmdbMap.Choose() < LmdbMap.BytesMax) Assert.Ignore("This machine has too few addresses.");
        var directory = NewDirectory();
        using var rows = LmdbRowStore.Open(directory, Options with { MapBytes = 0 });
        Fill(rows, 200);

        var ranges = File.ReadLines("/proc/self/maps").Where(line => line.EndsWith(Path.Join(directory, "data.mdb"), StringComparison.Ordinal))
            .Select(line => line.Split(' ')[0].Split('-').Select(address => Convert.ToInt64(address, 16)).ToArray());
        Assert.That(ranges.Max(range => range[1] - range[0]), Is.EqualTo(1L << 40));
        Assert.That(new FileInfo(Path.Join(directory, "data.mdb")).Length, Is.LessThan(1 << 20));
    }

    private protected override IRowStore Create() => LmdbRowStore.Open(_directory = NewDirectory(), Options);

    private protected override IRowStore Reopen()
    {
        Store.Dispose();
        return LmdbRowStore.Open(_directory, Options);
    }

    private protected override void Delete()
    {
        foreach (var directory in _directories) Directory.Delete(directory, recursive: true);
        _directories.Clear();
    }

    // What the page cache holds is what a process that was killed leaves behind.
    private string CopyAsAfterKill()
    {
        var directory = Copy(_directory);
        LmdbMark.WriteOpen(directory, Options);
        return directory;
    }

    // An empty file as LMDB makes it on a machine with such pages.
    private string NewDirectoryWithPages(int pageBytes)
    {
        var directory = NewDirectory();
        var file = new byte[2 * pageBytes];
        for (var page = 0; page < 2; page++)
        {
            var head = file.AsSpan(page * pageBytes);
            head[0] = (byte)page;
            head[10] = 8; // P_META
            BitConverter.TryWriteBytes(head[16..], 0x1_BEEFC0DE); // magic and version
            BitConverter.TryWriteBytes(head[32..], Options.MapBytes);
            BitConverter.TryWriteBytes(head[40..], pageBytes);
            head[44] = 8; // MDB_INTEGERKEY for the table of free pages
            head.Slice(80, 8).Fill(0xFF); // neither table has a root
            head.Slice(128, 8).Fill(0xFF);
            head[136] = 1; // the last page
        }

        File.WriteAllBytes(Path.Join(directory, "data.mdb"), file);
        LmdbMark.WriteClean(directory);
        return directory;
    }

    private static void Fill(LmdbRowStore rows, int count, bool deletes = false)
    {
        var writer = new RowBatchWriter();
        for (var row = 0; row < count; row++)
        {
            var key = Encoding.ASCII.GetBytes($"{row:d6}");
            if (deletes) writer.Delete(key);
            else writer.Put(key, new byte[1000]);
            if (row % 200 != 199) continue;
            rows.Apply(new RowBatchReader(writer.Written), new AppliedPosition(rows.Applied.Index + 1, 1, 1));
            writer.Clear();
        }
    }

    private static int Walk(LmdbRowStore rows)
    {
        using var snapshot = rows.OpenSnapshot();
        using var cursor = snapshot.OpenCursor();
        var count = 0;
        for (var more = cursor.Seek(default); more; more = cursor.MoveNext()) count++;
        return count;
    }

    private string Copy(string from)
    {
        Store.FlushAsync().Wait();
        var directory = NewDirectory();
        Directory.CreateDirectory(Path.Join(directory, "runs"));
        foreach (var path in new[] { "data.mdb", "mark" }.Concat(Directory.GetFiles(Path.Join(from, "runs"), "*.run").Select(RunOf)))
            File.Copy(Path.Join(from, path), Path.Join(directory, path));
        return directory;

        static string RunOf(string path) => Path.Join("runs", Path.GetFileName(path));
    }

    private string NewDirectory()
    {
        var directory = Directory.CreateTempSubdirectory("rows-").FullName;
        _directories.Add(directory);
        return directory;
    }
}
