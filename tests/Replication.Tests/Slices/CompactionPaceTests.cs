using Gateway.Replication.Slices;
using Gateway.Replication.Tests.Store;

namespace Gateway.Replication.Tests.Slices;

public sealed class CompactionPaceTests
{
    [TestCase(1, 64 << 10)]
    [TestCase(1, 4 << 20)]
    [TestCase(100, 64 << 10)]
    [TestCase(500, 4 << 20)]
    public void The_rate_is_the_same_however_often_the_node_has_time(int turnMilliseconds, int sliceBytes)
    {
        var time = new ManualTime();
        var pace = new CompactionPace(time);
        long total = 0;
        for (var passed = 0; passed < 60_000; passed += turnMilliseconds)
        {
            time.Advance(TimeSpan.FromMilliseconds(turnMilliseconds));
            if (pace.BytesDue is not (> 0 and var due)) continue;

            Assert.That(due, Is.LessThanOrEqualTo(CompactionPace.StepBytesMin + CompactionPace.BytesPerSecond * turnMilliseconds / 1000));
            var moved = (due + sliceBytes - 1) / sliceBytes * sliceBytes;
            pace.Note(due, moved);
            total += moved;
        }

        Assert.That(total / 60, Is.EqualTo(CompactionPace.BytesPerSecond).Within(2).Percent);
    }

    [Test]
    public void Time_without_work_saves_nothing_up()
    {
        var time = new ManualTime();
        var pace = new CompactionPace(time);
        pace.Note(pace.BytesDue, 0);
        time.Advance(TimeSpan.FromMilliseconds(500));
        Assert.That(pace.BytesDue, Is.Zero);

        time.Advance(TimeSpan.FromHours(1));
        Assert.That(pace.BytesDue, Is.EqualTo(CompactionPace.StepBytesMin));
    }
}
