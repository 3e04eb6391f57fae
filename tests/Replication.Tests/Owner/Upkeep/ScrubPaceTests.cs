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
            var rest = pace.RestAsync(BytesPerSecond, default).AsTask();
            time.Advance(TimeSpan.FromSeconds(seconds - 0.5));
            Assert.That(rest.IsCompleted, Is.False);
            time.Advance(TimeSpan.FromSeconds(0.5));
            await rest.WaitAsync(TimeSpan.FromSeconds(30));
        }
    }

    [TestCase(0, true, 60)]
    [TestCase(36, true, 3600)]
    [TestCase(36, false, 60)]
    [TestCase(100_000_000, true, 30 * 24 * 3600)]
    public async Task The_pause_grows_with_what_a_whole_round_has_read(int mebibytes, bool isComplete, int seconds)
    {
        var time = new ManualTime();
        var pace = new ScrubPace(BytesPerSecond, () => 0, time);
        var rest = pace.RestAsync(mebibytes * BytesPerSecond, default);
        time.Advance(TimeSpan.FromMinutes(1));
        await rest;

        Assert.That(pace.EndRound(isComplete), Is.EqualTo(TimeSpan.FromSeconds(seconds)));
        Assert.That(pace.EndRound(isComplete: true), Is.EqualTo(TimeSpan.FromMinutes(1)), "the next round counts from zero");
    }
}
