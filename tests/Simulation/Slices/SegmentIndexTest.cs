using Gateway.Replication.Slices;
using Gateway.Simulation.Disks;

namespace Gateway.Simulation.Slices;

public sealed class SegmentIndexTest
{
    [Test]
    public void Ten_times_the_segments_cost_a_start_no_more_reads()
    {
        Assert.That(CountReads(slices: 1000), Is.LessThanOrEqualTo(CountReads(slices: 100) * 3 / 2));

        static int CountReads(int slices)
        {
            var (disk, _) = Fill(slices, SteppedStore.Options with { IndexFileBytes = 1 << 20 });
            var before = disk.Reads;
            var store = new SteppedStore(disk);
            store.KeepHouse();
            Assert.That(store.Catalog.Totals.Count, Is.EqualTo(slices));

            // Without the headers in the open segment, of which there may be any number.
            return disk.Reads - before - store.Catalog.Segments.Single(segment => !segment.IsFinal).Records.Count;
        }
    }

    [Test]
    public void After_any_crash_a_start_finds_the_same_with_and_without_the_index([Range(1, 4)] int seed)
    {
        var (random, disk, indexed) = (new Random(seed), new SimulatedDisk(seed), 0);
        var store = new SteppedStore(disk);
        disk.BeforeChange = at =>
        {
            if (random.Next(12) != 0) return;
            var crashed = at.Copy(random.Next());
            crashed.Crash();
            var without = crashed.Copy();
            IndexFiles(without).ForEach(without.Delete);
            if (IndexFiles(crashed).Count > 0) indexed++;
            Assert.That(Places(crashed, 120), Is.EqualTo(Places(without, 120)));
        };

        for (var first = 1; first <= 120; first += 6)
        {
            store.Write(first, 6);
            store.Repair((ulong)first);
            store.WriteIndex();
            store.Discard(Enumerable.Range(1, first).Where(_ => random.Next(6) == 0));
            store.MoveOneSlice();
            store.Release();
            store.DeleteDead();
            if (random.Next(4) == 0) store = new SteppedStore(disk);
        }

        Assert.That(indexed, Is.GreaterThan(20));
    }

    [Test]
    public void A_segment_is_not_listed_before_its_flush()
    {
        var (disk, catalog, options) = (new SimulatedDisk(1), new SliceCatalog(), SteppedStore.Options with { UnindexedMax = 1 });
        var index = new SegmentIndex(disk, options);
        var writer = new SliceWriter(disk, options, catalog, index);
        while (catalog.LastSequence < 2) writer.PlaceDiscards([SteppedStore.Id(1)]);

        Assert.That(index.Step(), Is.False);
        writer.Flush();
        Assert.That((index.Step(), IndexFiles(disk).Count), Is.EqualTo((true, 1)));
    }

    [Test]
    public void A_flipped_byte_of_the_index_is_harmless()
    {
        var (disk, _) = Fill(16);
        var expected = Places(disk.Copy(), 16);
        for (var offset = 0; offset < IndexBytes(disk); offset += 3)
        {
            var copy = disk.Copy();
            copy.Rot(IndexFiles(disk).Single(), offset, (byte)(1 << offset % 8));
            copy.Crash();
            Assert.That(Places(copy, 16), Is.EqualTo(expected), $"offset {offset}");
            Assert.That(IndexFiles(copy), Is.Empty);
        }

        Assert.That(IndexBytes(disk), Is.Positive);
    }

    [Test]
    public void A_file_that_is_deleted_under_a_running_node_is_written_again()
    {
        var (disk, store) = Fill(16);
        disk.Delete(IndexFiles(disk).Single());
        store.Write(17, 16);
        store.WriteIndex();
        Assert.That(IndexBytes(disk), Is.InRange(24 * 24, 32 * 32));
    }

    [Test]
    public void A_new_segment_is_not_taken_for_a_deleted_one()
    {
        var (disk, _) = Fill(30);
        foreach (var name in disk.List().Except(IndexFiles(disk)).ToList()) disk.Delete(name);
        new SteppedStore(disk).Write(31, 1);

        var store = new SteppedStore(disk);
        Assert.That((store.Catalog.Totals.Count, store.Reads(31)), Is.EqualTo((1L, SliceOutcome.Ok)));
    }

    [Test]
    public void The_index_does_not_grow_over_twenty_generations()
    {
        var (disk, store) = Fill(100);
        var (files, bytes) = (IndexFiles(disk).Count, IndexBytes(disk));
        for (var first = 101; first <= 2100; first += 100)
        {
            store.Discard(Enumerable.Range(first - 100, 100));
            store.Write(first, 100);
            store.Compact();
            store.WriteIndex();
            Assert.That(IndexFiles(disk), Has.Count.LessThanOrEqualTo(2 * files));
            Assert.That(IndexBytes(disk), Is.LessThan(3 * bytes));
        }
    }

    [Test]
    public void A_full_disk_only_delays_the_index()
    {
        var disk = new SimulatedDisk(1);
        var store = new SteppedStore(disk);
        store.Write(1, 30);
        disk.Options = disk.Options with { CapacityBytes = disk.UsedBytes };
        store.WriteIndex();
        Assert.That(IndexFiles(disk), Is.Empty);

        disk.Options = new SimulatedDiskOptions();
        store.WriteIndex();
        Assert.That(IndexFiles(disk), Is.Not.Empty);
    }

    [Test]
    public void A_listed_segment_whose_footer_has_rotted_is_still_scrubbed_and_compacted()
    {
        var (disk, _) = Fill(30);
        var (first, damaged) = (SliceFormat.SegmentName(1), new List<SliceId>());
        disk.Rot(first, SteppedStore.Options.SegmentBytes - SliceFormat.BlockBytes);
        disk.Rot(first, 0);
        disk.Crash();

        var store = new SteppedStore(disk);
        store.Scrub(default, long.MaxValue, damaged);
        Assert.That(damaged, Is.EqualTo([SteppedStore.Id(1)]));

        store.Repair(1);
        store.Discard(Enumerable.Range(3, 28));
        store.Compact();
        Assert.That(disk.List(), Does.Not.Contain(first));
        Assert.That((store.Reads(2), store.Catalog.Find(SteppedStore.Id(3)).State), Is.EqualTo((SliceOutcome.Ok, SliceState.None)));
    }

    [Test]
    public void A_round_of_scrub_outlasts_restarts_and_ends_although_writers_are_faster()
    {
        var (disk, store) = Fill(20);
        var rotten = Enumerable.Range(1, 20).Select(i => SteppedStore.Id((ulong)i)).ToList();
        store.Write(21, 1);
        foreach (var place in rotten.Select(store.Catalog.Find)) disk.Rot(SliceFormat.SegmentName(place.Segment), place.Offset + SliceRecord.HeaderBytes);

        var (position, damaged, next) = (default(SliceId), new List<SliceId>(), 22);
        for (; (position = store.Scrub(position, 1, damaged)) != default; next += 3)
        {
            Assert.That(next, Is.LessThan(120));
            store = new SteppedStore(disk);
            store.Write(next, 3);
        }

        Assert.That(damaged, Is.EqualTo(rotten));
    }

    private static (SimulatedDisk Disk, SteppedStore Store) Fill(int slices, SliceStoreOptions? options = null)
    {
        var disk = new SimulatedDisk(1);
        var store = new SteppedStore(disk, options);
        store.Write(1, slices);
        store.WriteIndex();
        return (disk, store);
    }

    private static List<string> IndexFiles(SimulatedDisk disk) => [.. disk.List().Where(name => SliceFormat.TryParseIndexName(name, out _))];

    private static long IndexBytes(SimulatedDisk disk) => IndexFiles(disk).Sum(name =>
    {
        using var file = disk.Open(name);
        return file.Length;
    });

    // Which copy of a discarded slice is remembered makes no difference.
    private static List<SlicePlace> Places(SimulatedDisk disk, int slices)
    {
        var catalog = new SteppedStore(disk).Catalog;
        return [.. Enumerable.Range(1, slices).Select(i => catalog.Find(SteppedStore.Id((ulong)i))).Where(place => place.State != SliceState.Dead)];
    }
}
