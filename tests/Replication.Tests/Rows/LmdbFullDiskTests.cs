using System.Buffers.Binary;
using System.Diagnostics;
using Gateway.Replication.Disks;
using Gateway.Replication.Rows;

namespace Gateway.Replication.Tests.Rows;

/// <summary>Rows on disks without room: a change fails, the process lives, and it goes on when there is room again.</summary>
[TestFixture("tmpfs", 48)]
[TestFixture("ext4", 64)]
[TestFixture("xfs", 320)]
[TestFixture("btrfs", 128)]
public sealed class LmdbFullDiskTests(string type, int mebibytes)
{
    private readonly LmdbOptions _options = new() { BootId = "boot-1", BufferBytes = 2 << 20 };
    private readonly RowBatchWriter _writer = new();
    private SmallFileSystem _disk = null!;

    private string Rows => Path.Join(_disk.Path, "rows");

    [SetUp]
    public void Mount() => _disk = new SmallFileSystem(type, mebibytes);

    [TearDown]
    public void Unmount() => _disk?.Dispose();

    [Test]
    public void A_change_without_room_fails_and_what_was_flushed_stays()
    {
        var (last, hash) = (default(AppliedPosition), 0UL);
        using (var rows = LmdbRowStore.Open(Rows, _options))
        {
            // Nearly to the end of what is allocated ahead: a full Btrfs takes its time with each write.
            var round = 0UL;
            for (; rows.UsedBytes < 9 << 20; round++) Change(rows, round, newEvery: 1);
            _disk.Fill();
            Assert.That(
                () =>
                {
                    for (; round < 2000; round++)
                    {
                        if (rows.FlushAsync().Result) (last, hash) = (rows.Applied, rows.SetHash);
                        Change(rows, round, newEvery: 1);
                    }
                },
                Throws.InstanceOf<DiskException>().With.Property(nameof(DiskException.Fault)).EqualTo(DiskFault.Full)
                    .And.Message.Contains("no space for the rows"));
        }

        _disk.MakeRoom();
        using var again = LmdbRowStore.Open(Rows, _options);
        Assert.That((again.Applied, again.SetHash), Is.EqualTo((last, hash)));
        Change(again, last.Index);
        Assert.That(again.Applied.Index, Is.EqualTo(last.Index + 1));
    }

    [Test]
    public void Rows_are_changed_in_the_room_that_they_have()
    {
        using var rows = LmdbRowStore.Open(Rows, _options);
        for (var round = 0UL; round < 5; round++) Change(rows, round);
        _disk.Fill();
        for (var round = 5UL; round < 8; round++) Change(rows, round);
        Assert.That(rows.FlushAsync, Is.True);
        using var snapshot = rows.OpenSnapshot();
        Assert.That(snapshot.Count, Is.EqualTo(400 + 7 * 40));
    }

    [Test]
    public async Task A_flush_without_room_is_repeated_and_the_rows_are_served_meanwhile()
    {
        using var rows = LmdbRowStore.Open(Rows, _options);
        _disk.Fill();
        var round = 0UL;
        for (; round < 200 && await rows.FlushAsync(); round++) Change(rows, round, newEvery: 1);
        Change(rows, round++, newEvery: 1);
        Assert.That(await rows.FlushAsync(), Is.False);

        _disk.MakeRoom();
        await Owner.TestCluster.UntilAsync(rows.FlushAsync, "the file system has freed the space");
        using var snapshot = rows.OpenSnapshot();
        Assert.That(RowSum.Read(snapshot, default), Is.EqualTo(new RowSum(400 * (long)round, rows.SetHash)));
    }

    [Test]
    public void Rows_are_read_by_more_and_more_without_room()
    {
        using var rows = LmdbRowStore.Open(Rows, _options);
        Change(rows, 0);
        _disk.Fill();
        var snapshots = Enumerable.Range(0, RowLimits.SnapshotsMax).Select(_ => rows.OpenSnapshot()).ToList();
        foreach (var snapshot in snapshots)
        {
            Assert.That(snapshot.Count, Is.EqualTo(400));
            snapshot.Dispose();
        }
    }

    [Test]
    public void Rows_whose_blocks_a_copy_shares_are_changed_or_refused()
    {
        using var rows = LmdbRowStore.Open(Rows, _options);
        Change(rows, 0);
        using (var copying = Process.Start("cp", ["--reflink=auto", Path.Join(Rows, "data.mdb"), Path.Join(_disk.Path, "copy")]))
            copying.WaitForExit();
        Assert.That(File.Exists(Path.Join(_disk.Path, "copy")));
        _disk.Fill();
        try
        {
            for (var round = 0; round < 5; round++) Change(rows, 0);
        }
        catch (DiskException full) when (full.Fault == DiskFault.Full)
        {
            Assert.That(type, Is.AnyOf("xfs", "btrfs"));
        }

        using var snapshot = rows.OpenSnapshot();
        Assert.That(snapshot.Count, Is.EqualTo(400));
    }

    [Test]
    public void Rows_that_have_no_room_to_begin_leave_no_file_open()
    {
        _disk.Fill();
        try
        {
            LmdbRowStore.Open(Rows, _options).Dispose();
        }
        catch (DiskException full)
        {
            Assert.That(full.Fault, Is.EqualTo(DiskFault.Full), full.Message);
        }

        Assert.That(OpenFiles.Below(_disk.Path), Is.Empty);
    }

    [Test]
    public void Former_rows_stay_when_no_rebuild_works_and_there_is_no_room_to_restore_them()
    {
        SetRowsAside();
        using (var rows = LmdbRowStore.Open(Rows, _options))
        {
            _disk.Fill();
            Assert.That(() => rows.TryRestoreFormer(_ => true), Throws.InstanceOf<DiskException>());
        }

        Assert.That(BeginRebuild, Throws.InstanceOf<DiskException>());
        _disk.MakeRoom();
        Assert.That(new FormerRows(Rows, _options).TryRead((former, _) => RowSum.Read(former, default).Count == 45 * 400));
    }

    [Test]
    public void Former_rows_make_room_for_a_rebuild()
    {
        SetRowsAside();

        // Enough to open the rows, and too little to build them.
        var spare = Path.Join(_disk.Path, "spare");
        File.WriteAllBytes(spare, new byte[2 << 20]);
        _disk.Fill();
        File.Delete(spare);
        Assert.That(BeginRebuild, Throws.InstanceOf<DiskException>());
        Assert.That(Directory.Exists(Path.Join(Rows, "former")), Is.False);
    }

    private void SetRowsAside()
    {
        using (var rows = LmdbRowStore.Open(Rows, _options))
        {
            for (var round = 0UL; round < 45; round++) Change(rows, round, newEvery: 1);
        }

        LmdbMark.WriteOpen(Rows, "boot-0");
        LmdbRowStore.Open(Rows, _options).Dispose();
    }

    private void BeginRebuild()
    {
        using var rows = LmdbRowStore.Open(Rows, _options);
        rows.Clear();
        for (var round = 0UL; round < 45; round++) Change(rows, round, newEvery: 1);
    }

    // The same keys each time, so that pages are freed and written again, and a few that are new.
    private void Change(LmdbRowStore rows, ulong round, ulong newEvery = 10)
    {
        _writer.Clear();
        var value = new byte[900];
        new Random((int)round).NextBytes(value);
        for (var i = 0UL; i < 400; i++)
        {
            var key = new byte[16];
            BinaryPrimitives.WriteUInt64BigEndian(key, i);
            BinaryPrimitives.WriteUInt64BigEndian(key.AsSpan(8), i % newEvery == 0 ? round : 0);
            _writer.Put(key, value);
        }

        rows.Apply(new RowBatchReader(_writer.Written), new AppliedPosition(round + 1, 1, round));
    }
}
