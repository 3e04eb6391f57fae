using Gateway.Replication.Owner.Spreading;

namespace Gateway.Replication.Tests.Owner.Spreading;

public sealed class CountPaceTests
{
    [Test]
    public void Counts_that_stay_long_get_long_rests() => Assert.That(RestsAfter(2, 2, 3, 3), Is.EqualTo((double[])[0, 20, 20, 30]));

    [Test]
    public void A_machine_that_is_paused_during_a_count_rests_no_longer_for_it() =>
        Assert.That(RestsAfter(600, 1, 600, 1), Is.EqualTo((double[])[0, 10, 10, 10]));

    private static double[] RestsAfter(params int[] countSeconds)
    {
        var pace = new CountPace();
        return [.. countSeconds.Select(seconds => pace.RestAfter(TimeSpan.FromSeconds(seconds)).TotalSeconds)];
    }
}
