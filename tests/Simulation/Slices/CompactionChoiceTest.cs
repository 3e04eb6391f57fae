using Gateway.Replication.Slices;
using Gateway.Simulation.Disks;

namespace Gateway.Simulation.Slices;

public sealed class CompactionChoiceTest
{
    [Test]
    public void A_segment_is_not_rewritten_for_what_has_become_a_hole()
    {
        const int half = 1 << 20;
        var (disk, catalog) = (new SimulatedDisk(1), new SliceCatalog());
        var choice = new CompactionChoice(SteppedStore.Options, catalog);
        var segment = new SliceSegment(1, SliceSegment.FileOf(disk, 1, SteppedStore.Options.Files), 2 * half) { LiveBytes = half };
        segment.MakeFinal();
        catalog.Add(segment);
        Assert.That(choice.FindThinnest(), Is.SameAs(segment));

        new SliceReclaim(disk, catalog).MakeHole(segment, 0, half);
        Assert.That(choice.FindThinnest(), Is.Null);
    }
}
