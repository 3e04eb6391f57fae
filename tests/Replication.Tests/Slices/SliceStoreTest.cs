using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Gateway.Replication.Checksums;
using Gateway.Replication.Disks;
using Gateway.Replication.Slices;
using Gateway.Replication.Tests.Disks;

namespace Gateway.Replication.Tests.Slices;

public sealed class SliceStoreTest
{
    private static readonly Guid Volume = new("0f7c1e5e-3c3f-4a4e-9a5e-5c1b7a1d2e3f");
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private string _path = "";
    private LinuxDisk _directory = null!;
    private MeasuredDisk _disk = null!;
    private SliceStore _store = null!;
    private Exception? _failure;
    private SliceStoreOptions _options = null!;

    [SetUp]
    public void Open()
    {
        _path = Path.Join(Path.GetTempPath(), $"nasgate-slices-{Path.GetRandomFileName()}");
        _directory = new LinuxDisk(_path);
        _disk = new MeasuredDisk(_directory);
        _failure = null;
        _options = new SliceStoreOptions { SegmentBytes = 8 << 20, ReserveBytes = 0 };
        _store = SliceStore.Open(_disk, _options, e => _failure = e);
    }

    [TearDown]
    public void Close()
    {
        _store.Dispose();
        _directory.Dispose();
        Directory.Delete(_path, recursive: true);
        Assert.That(_failure, Is.Null);
    }

    [Test]
    public async Task Slices_of_all_sizes_are_read_back_whole_and_in_blocks_before_and_after_a_restart()
    {
        var sizes = new[] { 1, 4096, 32768, 32769, 100_000, 1 << 20, 4 << 20, 4 << 20, 4 << 20, 5 };
        for (var i = 0; i < sizes.Length; i++)
            Assert.That(await Write((ulong)i + 1, sizes[i]), Is.EqualTo(SliceOutcome.Ok));

        for (var round = 0; round < 2; round++)
        {
            for (var i = 0; i < sizes.Length; i++) CheckReads((ulong)i + 1, sizes[i]);
            Assert.That(_store.Status.Slices, Is.EqualTo(sizes.Length));
            Assert.That(_store.Status.SliceBytes, Is.EqualTo(sizes.Sum()));
            Reopen();
        }

        Assert.That(_store.Read(Ref(77, 10), 0, new byte[10], []), Is.EqualTo(SliceOutcome.Absent));
    }

    [Test]
    public async Task A_spare_copy_is_read_back_from_the_disk()
    {
        for (ulong i = 1; i <= 6; i++)
            Assert.That(await _store.WriteAsync(Volume, Ref(i, 3_000_001), Content(i, 3_000_001), false, isSpare: i != 3), Is.EqualTo(SliceOutcome.Ok));
        for (ulong i = 1; i <= 6; i++) CheckReads(i, 3_000_001);
    }

    [Test]
    public async Task Many_writers_share_flushes()
    {
        var writes = Enumerable.Range(1, 400).Select(i => Write((ulong)i, 5000).AsTask()).ToArray();
        var outcomes = await Task.WhenAll(writes);
        Assert.That(outcomes, Is.All.EqualTo(SliceOutcome.Ok));
        for (ulong i = 1; i <= 400; i++) CheckReads(i, 5000);
        var runs = new List<(SliceId First, ulong Count)>();
        Assert.That(_store.Inventory(default, 10, runs), Is.True);
        Assert.That(runs, Is.EqualTo(new[] { (new SliceId(3, 1), 400UL) }));
    }

    [Test]
    public async Task A_slice_already_there_is_left_alone_and_a_repair_replaces_it()
    {
        await Write(1, 100_000);
        Assert.That(await Write(1, 100_000), Is.EqualTo(SliceOutcome.Ok));
        Flip("slices-00000001.segment", 4096 + 40_000);
        Assert.That(_store.Read(Ref(1, 100_000), 32768, new byte[32768], []), Is.EqualTo(SliceOutcome.Damaged));
        Assert.That(_store.Read(Ref(1, 100_000), 0, new byte[32768], []), Is.EqualTo(SliceOutcome.Ok));
        Assert.That(_store.Status.Damaged, Is.EqualTo(1));
        Assert.That(_store.Inventory(default, 10, []), Is.True);

        Assert.That(await Write(1, 100_000, replaces: true), Is.EqualTo(SliceOutcome.Ok));
        CheckReads(1, 100_000);
        Assert.That((_store.Status.Damaged, _store.Status.DamageFound, _store.Status.DamageRepaired), Is.EqualTo((0, 1L, 1L)));
        Reopen();
        CheckReads(1, 100_000);
        Assert.That(_store.Status.Damaged, Is.Zero);
    }

    [Test]
    public async Task Scrub_finds_a_flipped_byte_in_data_and_header()
    {
        for (ulong i = 1; i <= 20; i++) await Write(i, 50_000);
        Reopen();
        const int record = 4096 + 53_248;
        Flip("slices-00000001.segment", 4 * record + 4096 + 123);
        Flip("slices-00000001.segment", 9 * record + 90);
        var damaged = new List<SliceId>();
        var next = default(SliceId);
        var rounds = 0;
        do
        {
            next = _store.Scrub(next, 200_000, 100, damaged, out var bytes);
            Assert.That(bytes, Is.InRange(1, 300_000));
            rounds++;
        }
        while (next != default);

        Assert.That(rounds, Is.GreaterThan(3));
        Assert.That(damaged, Is.EqualTo(new[] { new SliceId(3, 5), new SliceId(3, 10) }));
        var runs = new List<(SliceId First, ulong Count)>();
        _store.Inventory(default, 10, runs);
        Assert.That(runs.Select(r => (r.First.Sequence, r.Count)), Is.EqualTo(new[] { (1UL, 4UL), (6UL, 4UL), (11UL, 10UL) }));
        Assert.That(_store.Verify(new SliceId(3, 5), new byte[SliceLimits.BytesMax]).Outcome, Is.EqualTo(SliceOutcome.Damaged));
        Assert.That(_store.Verify(new SliceId(3, 6), new byte[SliceLimits.BytesMax]).Crc32C, Is.EqualTo(Ref(6, 50_000).Crc32C));
    }

    [Test]
    public async Task Discarded_slices_stay_gone_and_their_space_comes_back()
    {
        for (ulong i = 1; i <= 12; i++) await Write(i, 3 << 20);
        Assert.That(_disk.List(), Has.Count.EqualTo(6));
        _store.Discard([.. Enumerable.Range(1, 10).Select(i => new SliceId(3, (ulong)i))]);
        Assert.That(_store.Read(Ref(1, 3 << 20), 0, new byte[32768], []), Is.EqualTo(SliceOutcome.Absent));
        await Until(() => _disk.List().Count <= 2);
        Reopen();
        Assert.That(_store.Status.Slices, Is.EqualTo(2));
        CheckReads(11, 3 << 20);
    }

    [Test]
    public async Task Slices_of_any_length_fill_the_disk()
    {
        for (ulong i = 1; i <= 20; i++) await Write(i, 3_000_000);
        Assert.That(_disk.AllocatedBytes, Is.InRange(20 * 3_000_000L, 20 * 3_020_000L + _options.SegmentBytes));
    }

    [Test]
    public async Task A_discarded_slice_gives_its_room_back_while_others_stay_in_its_segment()
    {
        for (ulong i = 1; i <= 24; i++) await Write(i, 1_300_000);
        var before = _disk.AllocatedBytes;
        var files = _disk.List().Count;
        _store.Discard([.. Enumerable.Range(1, 24).Where(i => i % 3 == 0).Select(i => new SliceId(3, (ulong)i))]);
        await Until(() => _disk.AllocatedBytes < before - 6 * 1_300_000);
        Assert.That(_disk.List(), Has.Count.EqualTo(files), "nothing was rewritten");

        // A late copy of the request that wrote it.
        Assert.That(await Write(3, 1_300_000), Is.EqualTo(SliceOutcome.Absent));
        for (var round = 0; round < 2; round++)
        {
            for (ulong i = 1; i <= 24; i++)
            {
                if (i % 3 != 0) CheckReads(i, 1_300_000);
                else Assert.That(_store.Read(Ref(i, 1_300_000), 0, new byte[32768], []), Is.EqualTo(SliceOutcome.Absent));
            }

            var damaged = new List<SliceId>();
            _store.Scrub(default, long.MaxValue, 100, damaged, out _);
            Assert.That(damaged, Is.Empty);
            Reopen();
        }
    }

    // Two slices fill a segment. One discard makes a hole, two delete the file.
    [TestCase(1)]
    [TestCase(2)]
    public async Task Writes_do_not_wait_while_the_disk_takes_room_back(int discards)
    {
        var slow = await OpenSlowlyFreeingAsync();
        var gate = new TaskCompletionSource();
        slow.WaitFor(gate.Task);
        try
        {
            _store.Discard([.. Enumerable.Range(1, discards).Select(i => new SliceId(3, (ulong)i))]);
            await slow.Waiting.WaitAsync(Patience);
            Assert.That(await Write(4, 1000).AsTask().WaitAsync(Patience), Is.EqualTo(SliceOutcome.Ok));
        }
        finally
        {
            gate.SetResult();
        }
    }

    [Test]
    public async Task A_disk_that_fails_to_make_a_hole_ends_the_store()
    {
        var slow = await OpenSlowlyFreeingAsync();
        var failure = new DiskException(DiskFault.Failed, "The disk is gone.");
        slow.WaitFor(Task.FromException(failure));
        _store.Discard([new SliceId(3, 1)]);
        await Until(() => Volatile.Read(ref _failure) is not null);
        Assert.That(Interlocked.Exchange(ref _failure, null), Is.SameAs(failure));
        Assert.That(await Write(4, 1000), Is.EqualTo(SliceOutcome.Failed));
    }

    [Test]
    public async Task Mostly_dead_segments_are_rewritten_and_discards_survive_it()
    {
        for (ulong i = 1; i <= 60; i++) await Write(i, 700_000);
        var files = _disk.List().Count;
        _store.Discard([.. Enumerable.Range(1, 60).Where(i => i % 4 != 0).Select(i => new SliceId(3, (ulong)i))]);
        await Until(() => _disk.List().Count <= files / 2);
        Reopen();
        Assert.That(_store.Status.Slices, Is.EqualTo(15));
        for (ulong i = 4; i <= 60; i += 4) CheckReads(i, 700_000);
    }

    [Test]
    public async Task A_full_disk_refuses_slices_and_takes_them_again_after_discards()
    {
        _store.Dispose();
        _disk.TotalBytes = 40 << 20;
        _store = SliceStore.Open(_disk, _options, e => _failure = e);
        ulong written = 0;
        while (await Write(written + 1, 2 << 20) == SliceOutcome.Ok) Assert.That(++written, Is.LessThan(30));
        Assert.That(written, Is.GreaterThan(5));
        _store.Discard([.. Enumerable.Range(1, (int)written).Select(i => new SliceId(3, (ulong)i))]);
        await Until(() => Write(100, 2 << 20).AsTask().Result == SliceOutcome.Ok);
    }

    [Test]
    public void A_store_reports_how_much_of_its_reserve_is_missing()
    {
        (_disk.TotalBytes, _options) = (10 << 20, _options with { ReserveBytes = 40 << 20 });
        Reopen();
        Assert.That((_store.FreeSpace.SharedBytes, _store.Status.AvailableBytes), Is.EqualTo((-30L << 20, 0L)));
    }

    [Test]
    public async Task Full_segments_of_the_first_release_are_read_and_their_room_comes_back()
    {
        for (uint segment = 1; segment <= 4; segment++) WriteSegmentOfFirstRelease(segment, [2 * segment - 1, 2 * segment], 1_500_000);
        Reopen();
        for (ulong i = 1; i <= 8; i++) CheckReads(i, 1_500_000);
        await Until(() => _disk.AllocatedBytes < 8 * 1_520_000);

        _store.Discard([.. Enumerable.Range(1, 8).Where(i => i % 2 == 0).Select(i => new SliceId(3, (ulong)i))]);
        await Until(() => _disk.AllocatedBytes < 4 * 1_510_000 + _options.SegmentBytes);
        Reopen();
        Assert.That(_store.Status.Slices, Is.EqualTo(4));
        for (ulong i = 1; i <= 8; i += 2) CheckReads(i, 1_500_000);
    }

    /// <summary>Records, behind the last one the footer, and nothing released.</summary>
    private void WriteSegmentOfFirstRelease(uint sequence, ulong[] slices, int length)
    {
        using var file = _disk.Create(SliceFormat.SegmentName(sequence));
        file.Allocate(8 << 20);
        var footer = new byte[slices.Length * SliceFormat.FooterEntryBytes];
        long end = 0;
        for (var at = 0; at < slices.Length; at++)
        {
            var (slice, content, header) = (Ref(slices[at], length), Content(slices[at], length), new byte[SliceRecord.HeaderBytes]);
            var crcs = new uint[SliceRecord.BlocksOf(length)];
            SliceRecord.ComputeBlockCrcs(content, crcs);
            var record = new SliceRecord
            {
                Kind = SliceRecordKind.Slice,
                Segment = sequence,
                Offset = end,
                DurableEnd = 0,
                Volume = Volume,
                Slice = slice,
                Count = crcs.Length,
            };
            record.Write(header, MemoryMarshal.AsBytes(crcs.AsSpan()));
            file.Write(end, header);
            file.Write(end + header.Length, content);
            var entry = footer.AsSpan(at * SliceFormat.FooterEntryBytes);
            slice.Write(entry);
            BinaryPrimitives.WriteInt64LittleEndian(entry[16..], end);
            BinaryPrimitives.WriteInt64LittleEndian(entry[24..], length);
            end = record.End;
        }

        var trailer = new byte[SliceFormat.TrailerBytes];
        SliceFormat.WriteTrailer(trailer, sequence, end, slices.Length, Crc32C.Compute(footer));
        file.Write(end, footer);
        file.Write((8 << 20) - SliceFormat.BlockBytes, trailer);
        file.Sync();
        _disk.SyncDirectory();
    }

    private static byte[] Content(ulong sequence, int bytes)
    {
        var data = new byte[bytes];
        new Random((int)sequence).NextBytes(data);
        return data;
    }

    [Test]
    public async Task A_read_from_memory_leaves_the_judgement_to_the_reader_until_damage_is_known()
    {
        await Write(1, 100_000);
        var slice = Ref(1, 100_000);
        var (bytes, crcs) = (new byte[32768], new uint[4]);
        if (_store.TryReadCached(slice, 32768, bytes, crcs) is { } outcome)
        {
            Assert.That(outcome, Is.EqualTo(SliceOutcome.Ok));
            Assert.That(bytes.AsSpan().SequenceEqual(Content(1, 100_000).AsSpan(32768, 32768)));
            Assert.That(Crc32CSum.JoinBlocks(crcs, SliceLimits.BlockBytes, slice.Length), Is.EqualTo(slice.Crc32C));
        }

        Assert.That(_store.TryReadCached(Ref(77, 10), 0, new byte[10], []), Is.EqualTo(SliceOutcome.Absent));
        Flip("slices-00000001.segment", 4096 + 40_000);
        Assert.That(_store.Status.Damaged, Is.Zero, "nobody has looked");
        Assert.That(_store.Read(slice, 32768, bytes, []), Is.EqualTo(SliceOutcome.Damaged));
        Assert.That(_store.TryReadCached(slice, 0, bytes, []), Is.Null, "only a checked read may answer now");
    }

    private static SliceRef Ref(ulong sequence, int bytes) =>
        new(new SliceId(3, sequence), bytes, Crc32C.Compute(Content(sequence, bytes)));

    [Test]
    public async Task Many_more_segments_than_open_files_are_written_found_read_and_deleted()
    {
        var disk = await OpenCountedAsync(segments: 60);
        await Task.WhenAll(Enumerable.Range(0, 2).Select(reader => Task.Run(() =>
        {
            for (ulong i = 1; i <= 60; i++) CheckReads(reader == 0 ? i : 61 - i, 40_000);
        })));
        _store.Discard([.. Enumerable.Range(1, 6).Select(i => Ref((ulong)i, 1).Id)]);
        await Until(() => _disk.List().Count(name => SliceFormat.TryParseName(name, out _)) <= 54);

        // Beyond the limit: what readers, the writer and the index are using, and deleted segments until their space is given back.
        Assert.That(disk.OpenMax, Is.LessThanOrEqualTo(9));
        Assert.That(disk.HasClosedUnflushed, Is.False);
    }

    [Test]
    public async Task Too_many_open_files_fail_a_request_and_damage_nothing()
    {
        var disk = await OpenCountedAsync(segments: 10);
        disk.HasTooManyFiles = true;
        while (_options.Files.TryCloseOne()) { }

        var (buffer, damaged) = (new byte[SliceLimits.BytesMax], new List<SliceId>());
        Assert.That(_store.Read(Ref(1, 40_000), 0, buffer.AsSpan(0, 40_000), []), Is.EqualTo(SliceOutcome.Failed));
        Assert.That(_store.Verify(Ref(1, 1).Id, buffer).Outcome, Is.EqualTo(SliceOutcome.Failed));
        var position = _store.Scrub(default, long.MaxValue, 10, damaged, out _);
        Assert.That(position, Is.Not.Default);
        Assert.That(await Write(11, 40_000), Is.EqualTo(SliceOutcome.Failed));

        disk.HasTooManyFiles = false;
        _store.Scrub(position, long.MaxValue, 10, damaged, out var scrubbed);
        Assert.That(scrubbed, Is.EqualTo(10 * SliceRecord.BytesOf(40_000)));
        Assert.That(await Write(11, 40_000), Is.EqualTo(SliceOutcome.Ok));
        for (ulong i = 1; i <= 11; i++) CheckReads(i, 40_000);
        Assert.That((damaged.Count, _store.Status.DamageFound), Is.EqualTo((0, 0L)));
    }

    // Each segment has one slice. The store has been started again, and has looked at its segments.
    private async Task<CountingDisk> OpenCountedAsync(ulong segments)
    {
        var disk = new CountingDisk(_disk);
        _options = _options with { SegmentBytes = 64 << 10, Files = new FileCache(3) };
        _store.Dispose();
        _store = SliceStore.Open(disk, _options, e => _failure = e);
        for (ulong i = 1; i <= segments; i++) Assert.That(await Write(i, 40_000), Is.EqualTo(SliceOutcome.Ok));
        _store.Dispose();
        _store = SliceStore.Open(disk, _options, e => _failure = e);
        for (var turn = 0; turn < 2; turn++) await Write(segments, 40_000);
        return disk;
    }

    private ValueTask<SliceOutcome> Write(ulong sequence, int bytes, bool replaces = false) =>
        _store.WriteAsync(Volume, Ref(sequence, bytes), Content(sequence, bytes), replaces);

    private void CheckReads(ulong sequence, int bytes)
    {
        var slice = Ref(sequence, bytes);
        var content = Content(sequence, bytes);
        var whole = new byte[bytes];
        var crcs = new uint[SliceRecord.BlocksOf(bytes)];
        Assert.That(_store.Read(slice, 0, whole, crcs), Is.EqualTo(SliceOutcome.Ok), $"slice {sequence}");
        Assert.That(whole.AsSpan().SequenceEqual(content), Is.True);
        Assert.That(Crc32CSum.JoinBlocks(crcs, SliceLimits.BlockBytes, bytes), Is.EqualTo(slice.Crc32C));
        for (var at = 0; at < bytes; at += 7 * SliceLimits.BlockBytes)
        {
            var part = new byte[Math.Min(SliceLimits.BlockBytes, bytes - at)];
            Assert.That(_store.Read(slice, at, part, []), Is.EqualTo(SliceOutcome.Ok));
            Assert.That(part.AsSpan().SequenceEqual(content.AsSpan(at, part.Length)), Is.True);
        }
    }

    private async Task<SlowlyFreeingDisk> OpenSlowlyFreeingAsync()
    {
        var slow = new SlowlyFreeingDisk(_disk);
        _store.Dispose();
        _store = SliceStore.Open(slow, _options, e => _failure = e);
        for (ulong i = 1; i <= 3; i++) await Write(i, 3 << 20);
        return slow;
    }

    private void Reopen()
    {
        _store.Dispose();
        _store = SliceStore.Open(_disk, _options, e => _failure = e);
    }

    private void Flip(string name, long offset)
    {
        using var file = _disk.Open(name);
        var one = new byte[1];
        file.Read(offset, one);
        one[0] ^= 0x40;
        file.Write(offset, one);
        file.Sync();
    }

    private static async Task Until(Func<bool> condition)
    {
        using var timeout = new CancellationTokenSource(Patience);
        while (!condition()) await Task.Delay(20, timeout.Token);
    }
}
