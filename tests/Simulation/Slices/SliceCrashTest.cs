using Gateway.Replication.Slices;
using Gateway.Simulation.Disks;

namespace Gateway.Simulation.Slices;

/// <summary>Crashes at any point of the store's work, and what they may leave of the unflushed sectors.</summary>
public sealed class SliceCrashTest
{
    [Test]
    public void A_crash_loses_no_acknowledged_slice_and_reports_no_damage([Values] bool packs)
    {
        var states = 0;
        for (var seed = 0; seed < 24; seed++)
        {
            var random = new Random(seed);
            var disk = new SimulatedDisk(seed);
            var store = new SteppedStore(disk, packs ? SteppedStore.Mixed : null);
            HashSet<ulong> acknowledged = [];
            HashSet<ulong> discarded = [];
            disk.BeforeChange = at =>
            {
                if (random.Next(8) != 0) return;
                states++;
                var copy = at.Copy(random.Next());
                copy.Crash();
                var recovered = new SteppedStore(copy);
                Assert.That(recovered.Catalog.Totals.Damaged, Is.Zero, $"seed {seed}");
                Assert.That(recovered.Catalog.DamageFound, Is.Zero, $"seed {seed}");
                foreach (var id in acknowledged)
                {
                    if (!discarded.Contains(id)) Assert.That(recovered.Reads(id), Is.EqualTo(SliceOutcome.Ok), $"seed {seed} slice {id}");
                }
            };

            ulong next = 1;
            for (var step = 0; step < 30; step++)
            {
                var group = Enumerable.Range(0, random.Next(1, 4)).Select(_ => next++).ToArray();
                store.Write(group);
                acknowledged.UnionWith(group);
                store.MoveOneSlice();
                if (seed % 2 == 0) store.WriteIndex();
                if (random.Next(4) != 0) continue;
                var gone = acknowledged.Where(_ => random.Next(3) == 0).ToArray();
                discarded.UnionWith(gone);
                store.Loop.Discard(gone.Select(SteppedStore.Id).ToArray());
                store.KeepHouse();
            }
        }

        Assert.That(states, Is.GreaterThan(60));
    }

    [Test]
    public void A_recorded_discard_survives_compaction_and_restarts()
    {
        var disk = new SimulatedDisk(3);
        var store = new SteppedStore(disk);
        for (ulong i = 1; i <= 40; i++) store.Write([i]);
        store.Loop.Discard(Enumerable.Range(1, 40).Where(i => i % 5 != 0).Select(i => SteppedStore.Id((ulong)i)).ToArray());
        store.Loop.Commit([]);
        for (var round = 0; round < 4; round++)
        {
            store.Compact();
            store.WriteIndex();
            disk.Crash();
            store = new SteppedStore(disk);
            Assert.That(store.Catalog.Totals.Count, Is.EqualTo(8), $"round {round}");
        }

        Assert.That(store.Catalog.Segments, Has.Count.LessThan(8));
        for (ulong i = 5; i <= 40; i += 5) Assert.That(store.Reads(i), Is.EqualTo(SliceOutcome.Ok));
    }

    [Test]
    public void A_slice_moved_and_then_discarded_does_not_come_back_from_a_segment_that_is_partly_rewritten()
    {
        var disk = new SimulatedDisk(6);
        var store = new SteppedStore(disk);
        for (ulong i = 1; i <= 30; i++) store.Write([i]);
        store.Loop.Discard([.. Enumerable.Range(3, 28).Select(i => SteppedStore.Id((ulong)i))]);
        Assert.That(store.MoveOneSlice(), Is.Positive);
        Assert.That(store.Catalog.Find(SteppedStore.Id(1)).Segment, Is.GreaterThan(store.Catalog.Find(SteppedStore.Id(2)).Segment));

        // The moved copy's segment dies and goes, and so does the one that records the discard.
        store.Loop.Discard([SteppedStore.Id(1)]);
        for (ulong i = 31; i <= 90; i++) store.Write([i]);
        store.Loop.Discard([.. Enumerable.Range(31, 60).Select(i => SteppedStore.Id((ulong)i))]);
        store.Loop.Commit([]);
        store.DeleteDead();
        disk.Crash();

        var recovered = new SteppedStore(disk);
        Assert.That(recovered.Reads(1), Is.EqualTo(SliceOutcome.Absent));
        Assert.That(recovered.Reads(2), Is.EqualTo(SliceOutcome.Ok));
    }

    [Test]
    public void A_slice_repaired_and_then_discarded_does_not_come_back_from_its_damaged_copy()
    {
        var disk = new SimulatedDisk(4);
        var store = new SteppedStore(disk);
        for (ulong i = 1; i <= 30; i++) store.Write([i]);
        store.Repair(3);
        for (ulong i = 31; i <= 60; i++) store.Write([i]);
        store.Loop.Discard([SteppedStore.Id(3)]);
        store.Loop.Commit([]);

        // The repaired copy's segment dies and goes, then the one that records the discard.
        for (ulong i = 61; i <= 120; i++) store.Write([i]);
        store.Loop.Discard(Enumerable.Range(8, 90).Select(i => SteppedStore.Id((ulong)i)).ToArray());
        store.Loop.Commit([]);
        store.KeepHouse();
        for (var round = 0; round < 3; round++)
        {
            store.KeepHouse();
            disk.Crash();
            store = new SteppedStore(disk);
            Assert.That(store.Reads(3), Is.EqualTo(SliceOutcome.Absent), $"round {round}");
            Assert.That(store.Reads(2), Is.EqualTo(SliceOutcome.Ok));
        }
    }

    [Test]
    public void Slices_beside_released_ones_are_found_without_a_footer([Values] bool packs)
    {
        var disk = new SimulatedDisk(5);
        var store = new SteppedStore(disk, packs ? SteppedStore.Mixed : null);
        for (ulong i = 1; i <= 12; i++) store.Write([2 * i - 1, 2 * i]);
        store.Loop.Discard(Enumerable.Range(1, 24).Where(i => i % 3 == 0).Select(i => SteppedStore.Id((ulong)i)).ToArray());
        store.Loop.Commit([]);
        store.Release();
        disk.Crash();
        foreach (var name in disk.List().Except([SliceFormat.GuardName])) disk.Rot(name, SteppedStore.Options.SegmentBytes - SliceFormat.BlockBytes);

        var recovered = new SteppedStore(disk);
        Assert.That(recovered.Catalog.DamageFound, Is.Zero);
        for (ulong i = 1; i <= 24; i++)
            Assert.That(recovered.Reads(i), Is.EqualTo(i % 3 == 0 ? SliceOutcome.Absent : SliceOutcome.Ok), $"slice {i}");
    }

    [Test]
    public void Every_flipped_byte_of_a_segment_is_harmless_or_a_known_damaged_or_missing_slice()
    {
        var disk = new SimulatedDisk(8);
        var store = new SteppedStore(disk);
        for (ulong i = 1; i <= 5; i++) store.Write([i]);
        store.Write([6, 7]);
        var name = disk.List()[0];
        int harmless = 0, damaged = 0;
        for (var offset = 0; offset < SteppedStore.Options.SegmentBytes; offset += 11)
        {
            var copy = disk.Copy();
            copy.Rot(name, offset, (byte)(1 << offset % 8));
            copy.Crash();
            var recovered = new SteppedStore(copy);
            var bad = Enumerable.Range(1, 7).Count(i => recovered.Reads((ulong)i) != SliceOutcome.Ok);
            Assert.That(bad, Is.LessThanOrEqualTo(1), $"offset {offset}");
            if (bad == 0) harmless++;
            else damaged++;
        }

        Assert.That(damaged, Is.GreaterThan(300));
        Assert.That(harmless, Is.GreaterThan(300));
    }
}
