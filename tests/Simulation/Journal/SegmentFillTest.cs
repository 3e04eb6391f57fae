using Gateway.Replication.Journal;
using Gateway.Simulation.Disks;

namespace Gateway.Simulation.Journal;

public sealed class SegmentFillTest
{
    private const int Parts = 128;

    // The journal needs the segment half of the allowed time after it was due.
    [TestCase(1000, Parts, Parts)]
    [TestCase(20, 20, 30)]
    public void Parts_share_a_flush_only_if_the_filling_is_late(int flushesUntilDue, int flushesMin, int flushesMax)
    {
        var (disk, flushes) = (new SimulatedDisk(1), 0);
        using var file = disk.Create("segment");
        file.Write(0, Enumerable.Repeat((byte)0xFF, Parts * SegmentFill.PartBytes).ToArray());
        file.Sync();

        new SegmentFill(() => false, _ => flushes++, () => (double)flushes / flushesUntilDue).Fill(file, 1, file.Length);

        Assert.That(flushes, Is.InRange(flushesMin, flushesMax));
        Assert.That(SegmentFill.IsPristine(new JournalSegment(1, "segment", file)));
    }
}
