using Gateway.Replication.Disks;
using Gateway.Replication.Slices;
using Gateway.Simulation.Disks;

namespace Gateway.Simulation.Slices;

/// <summary>Small slices that share the blocks of the disk.</summary>
public sealed class PackedRecordTest
{
    private static readonly SliceStoreOptions Large = new() { SegmentBytes = 4 << 20, ReserveBytes = 0, Files = new(2) };

    [Test]
    public void Small_slices_take_little_more_than_their_bytes()
    {
        var store = new SteppedStore(new SimulatedDisk(1), Large);

        foreach (var group in Sized(1000, 4000).Take(1024).Chunk(32)) store.Write(group);

        Assert.That(store.Catalog.Segments.Single().End, Is.LessThan(1.1 * store.Catalog.Totals.Bytes));
    }

    // A disk may leave anything in a block that it was writing.
    [Test]
    public void A_block_that_was_flushed_is_never_written_again([Values] bool restarts)
    {
        var disk = new SimulatedDisk(2);
        var (store, flushedEnd) = (new SteppedStore(disk, Large), 0L);
        disk.BeforeChange = at =>
            Assert.That(at.DirtySectors().Select(dirty => dirty.Sector * SimulatedDisk.SectorBytes), Is.All.AtLeast(SliceFormat.AlignUp(flushedEnd)));

        foreach (var group in Sized(1, 900).Take(30).Chunk(3))
        {
            store.Write(group);
            flushedEnd = store.Catalog.Segments.Single().End;
            if (restarts) store = new SteppedStore(disk, Large);
        }

        Assert.That(store.Catalog.Totals.Count, Is.EqualTo(30));
    }

    [Test]
    public void A_flipped_byte_costs_no_neighbour()
    {
        var disk = new SimulatedDisk(3);
        var (store, slices) = (new SteppedStore(disk, SteppedStore.Mixed), Sized(1, 700).Take(21).ToArray());
        foreach (var group in slices.Chunk(10)) store.Write(group);

        var losses = Enumerable.Range(0, (int)store.Catalog.Segments.Single().End / 7).Select(step =>
        {
            var copy = disk.Copy();
            copy.Rot(SliceFormat.SegmentName(1), step * 7);
            var recovered = new SteppedStore(copy);
            return slices.Count(slice => recovered.Reads(slice) != SliceOutcome.Ok);
        });

        Assert.That(losses.Max(), Is.EqualTo(1));
    }

    [Test]
    public void Compaction_packs_slices_that_were_flushed_alone_or_written_by_an_earlier_version([Values] bool isEarlier)
    {
        var disk = new SimulatedDisk(4);
        var (store, slices) = (new SteppedStore(disk, isEarlier ? null : SteppedStore.Mixed), Sized(1, 900).Take(300).ToArray());
        foreach (var slice in slices) store.Write([slice]);
        var kept = slices.Where((_, at) => !isEarlier || at % 3 == 0).ToArray();
        store = new SteppedStore(disk, SteppedStore.Mixed);

        store.Discard(slices.Except(kept).Select(slice => (int)slice));
        store.Compact();
        store.WriteIndex();
        disk.Crash();

        store = new SteppedStore(disk);
        Assert.That(store.Catalog.Segments, Has.Count.AtMost(8));
        Assert.That(kept.Select(store.Reads), Is.All.EqualTo(SliceOutcome.Ok));
    }

    [Test]
    public void Scrub_and_compaction_read_neighbours_together()
    {
        var disk = new SimulatedDisk(5);
        var (store, slices) = (new SteppedStore(disk, Large), Sized(1000, 4000).Take(2048).ToArray());
        foreach (var group in slices.Chunk(32)) store.Write(group);
        var (kept, before) = (slices.Where((_, at) => at % 4 == 0).ToArray(), disk.Reads);

        store.Scrub(default, long.MaxValue, []);
        Assert.That(disk.Reads - before, Is.LessThan(slices.Length / 20));

        store.Discard(slices.Except(kept).Select(slice => (int)slice));
        before = disk.Reads;
        store.Compact();
        Assert.That(disk.Reads - before, Is.InRange(1, kept.Length / 5));
        Assert.That(kept.Select(store.Reads), Is.All.EqualTo(SliceOutcome.Ok));
    }

    [Test]
    public void Scrub_blames_only_the_slice_that_is_damaged([Values] bool isUnreadable, [Values(0, 50, 99)] int victim)
    {
        var disk = new SimulatedDisk(6);
        var (store, slices) = (new SteppedStore(disk, Large), Sized(1000, 4000).Take(100).ToArray());
        store.Write(slices);
        var (id, damaged, failures) = (SteppedStore.Id(slices[victim]), new List<SliceId>(), 0);
        var bad = store.Catalog.Find(id).DataOffset + 500;
        if (isUnreadable) disk.BeforeRead = FailAtBadByte;
        else disk.Rot(SliceFormat.SegmentName(1), bad);

        store.Scrub(default, long.MaxValue, damaged);

        Assert.That(damaged, Is.EqualTo([id]));
        Assert.That(failures, Is.AtMost(3), "A drive may take seconds for each.");

        void FailAtBadByte(long offset, int bytes)
        {
            if (bad < offset || bad >= offset + bytes) return;
            failures++;
            throw new DiskException(DiskFault.Failed, "bad sector");
        }
    }

    private static IEnumerable<ulong> Sized(int least, int most) =>
        Enumerable.Range(1, 9000).Select(sequence => (ulong)sequence).Where(one => SteppedStore.LengthOf(one) >= least && SteppedStore.LengthOf(one) <= most);
}
