using Gateway.Replication.Owner.Replicas;
using Gateway.Replication.Owner.Upkeep;
using Gateway.Replication.Slices;

namespace Gateway.Replication.Tests.Owner.Upkeep;

public sealed class CopyWindowTests
{
    private const int Small = 1000, Large = SliceLimits.BytesMax;

    [Test]
    public void It_grows_while_copies_are_quick_and_small_slices_say_nothing_about_large_ones()
    {
        var window = new CopyWindow();
        Assert.That(Copy(window, Small, seconds: 0), Is.EqualTo([32, 64, 128, 256, 256]));
        Assert.That(Copy(window, Large, seconds: 0), Is.EqualTo([1, 2, 4, 8, 8]));
        Assert.That(Copy(window, Large, seconds: 3), Is.EqualTo([8, 4, 2, 1, 1]));
    }

    [TestCase(true, 1, 1)]
    [TestCase(false, 4, 2)]
    [TestCase(false, 100, 1)]
    public void Clients_and_other_nodes_keep_it_small(bool isLimited, int nodes, int slices) =>
        Assert.That(Copy(new CopyWindow(), Large, 0, isLimited, nodes)[^1], Is.EqualTo(slices));

    private static int[] Copy(CopyWindow window, int length, int seconds, bool isLimited = false, int nodes = 1)
    {
        var counts = new int[5];
        for (var turn = 0; turn < counts.Length; turn++)
        {
            var taken = window.Take([.. Enumerable.Repeat(new OwedSlice(new SliceRef(default, length, 0), false), 300)], isLimited, nodes);
            window.Note(taken, isCopied: true, TimeSpan.FromSeconds(seconds));
            counts[turn] = taken.Count;
        }

        return counts;
    }
}
