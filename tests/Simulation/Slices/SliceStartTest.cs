using Gateway.Replication.Checksums;
using Gateway.Replication.Slices;
using Gateway.Simulation.Disks;

namespace Gateway.Simulation.Slices;

/// <summary>What a start reads of the slices.</summary>
public sealed class SliceStartTest
{
    private const int SliceBytes = 256 << 10;

    private static readonly SliceStoreOptions Options = new() { SegmentBytes = 4 << 20, ReserveBytes = 0, Files = new(2) };

    [Test]
    public void Of_the_open_segment_headers_and_the_last_group_are_read()
    {
        const int slices = 14;
        var disk = new SimulatedDisk(1);
        var (_, writer) = Open(disk, Options);
        for (ulong i = 1; i <= slices; i++) Write(writer, i);

        var read = disk.BytesRead;
        var (catalog, _) = Open(disk, Options);
        Assert.That(catalog.Totals.Count, Is.EqualTo(slices));
        Assert.That(disk.BytesRead - read, Is.LessThan(Options.SegmentBytes / 4));

        // After a failed write everything is looked at.
        read = disk.BytesRead;
        _ = Open(disk, Options with { Suspect = true });
        Assert.That(disk.BytesRead - read, Is.GreaterThan(slices * SliceBytes));
    }

    [Test]
    public void Discards_side_by_side_are_read_together()
    {
        var disk = new SimulatedDisk(2);
        var (_, writer) = Open(disk, Options);
        for (ulong i = 1; i <= 800; i++) writer.PlaceDiscards([new SliceId(1, i)]);
        writer.Flush();
        for (ulong i = 1; i <= 14; i++) Write(writer, i);
        Assert.That(disk.List(), Has.Count.EqualTo(2), "the first segment has its footer");

        var reads = disk.Reads;
        _ = Open(disk, Options);
        Assert.That(disk.Reads - reads, Is.LessThan(100));
    }

    private static (SliceCatalog Catalog, SliceWriter Writer) Open(SimulatedDisk disk, SliceStoreOptions options)
    {
        var catalog = new SliceCatalog();
        var index = new SegmentIndex(disk, options);
        var writer = new SliceWriter(disk, options, catalog, index);
        new SliceRecovery(disk, options, catalog, writer).Run(index);
        return (catalog, writer);
    }

    private static void Write(SliceWriter writer, ulong sequence)
    {
        var data = new byte[SliceBytes];
        new Random((int)sequence).NextBytes(data);
        var slice = new SliceRef(new SliceId(2, sequence), data.Length, Crc32C.Compute(data));
        Assert.That(writer.Place(default, slice, data, [], mayUseReserve: false, out _), Is.EqualTo(SliceOutcome.Ok));
        writer.Flush();
    }
}
