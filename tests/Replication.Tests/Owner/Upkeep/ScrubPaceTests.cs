using Gateway.Replication.Owner.Upkeep;
using Gateway.Replication.Tests.Store;

namespace Gateway.Replication.Tests.Owner.Upkeep;

public sealed class ScrubPaceTests
{
    private const long BytesPerSecond = 1 << 20;

    [Test]
    public async Task It_is_slower_only_while_clients_are_served()
    {
        var (time, served) = (new ManualTime(), 0);
        var pace = new ScrubPace(BytesPerSecond, () => served, time);
        foreach (var (requests, seconds) in new[] { (0, 1), (1, 8), (5, 8), (0, 1) })
        {
            served += requests;
            var rest = pace.RestAsync(BytesPerSecond, 0, default).AsTask();
            time.Advance(TimeSpan.FromSeconds(seconds - 0.5));
            Assert.That(rest.IsCompleted, Is.False);
            time.Advance(TimeSpan.FromSeconds(0.5));
            await rest.WaitAsync(TimeSpan.FromSeconds(30));
        }
    }

    [Test]
    public async Task Twenty_terabytes_take_at_most_thirty_days_with_clients()
    {
        const long nodeBytes = 20_000_000_000_000, steps = 100_000;
        var (time, served) = (new ManualTime(), 0);
        var rest = new ScrubPace(BytesPerSecond, () => served++, time).RestAsync(nodeBytes / steps, nodeBytes, default).AsTask();
        time.Advance(TimeSpan.FromDays(25) / steps);
        Assert.That(rest.IsCompleted, Is.False);
        time.Advance(TimeSpan.FromDays(5) / steps);
        await rest.WaitAsync(TimeSpan.FromSeconds(30));
    }

    [TestCase(36, 0, 1)]
    [TestCase(100_000_000, 28, 48)]
    public void The_pause_grows_with_the_round_and_ends_thirty_days_after_its_beginning(int mebibytes, int roundDays, int pauseHours)
    {
        var time = new ManualTime();
        var pace = new ScrubPace(BytesPerSecond, () => 0, time);
        var round = new ScrubRound(1, default, mebibytes * BytesPerSecond, time.GetUtcNow().AddDays(-roundDays), time.GetUtcNow());

        Assert.That(new[] { -1, 0, pauseHours * 3600 - 1, pauseHours * 3600 }.Select(IsDueAfter), Is.EqualTo([true, false, false, true]));

        bool IsDueAfter(int seconds)
        {
            time.IsAhead = TimeSpan.FromSeconds(seconds);
            return pace.IsDue(round);
        }
    }
}
