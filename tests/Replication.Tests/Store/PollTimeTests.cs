using Gateway.Replication.Store;

namespace Gateway.Replication.Tests.Store;

public sealed class PollTimeTests
{
    private static readonly TimeSpan Quick = TimeSpan.FromMicroseconds(300);

    [Test]
    public void Nothing_is_polled_before_events_have_been_quick() => Assert.That(new PollTime().Longest, Is.EqualTo(TimeSpan.Zero));

    [TestCase(100, ExpectedResult = 1000)]
    [TestCase(450, ExpectedResult = 1000)]
    [TestCase(600, ExpectedResult = 0)]
    [TestCase(8000, ExpectedResult = 0)]
    public double Only_quick_events_are_polled_for(int microseconds) =>
        Repeat(new PollTime(), TimeSpan.FromMicroseconds(microseconds), 100).Longest.TotalMicroseconds;

    [Test]
    public void One_stall_does_not_end_the_polling_but_a_few_do()
    {
        var polling = Repeat(new PollTime(), Quick, 100);

        Assert.That(Repeat(polling, TimeSpan.FromSeconds(1), 1).Longest, Is.GreaterThan(TimeSpan.Zero));
        Assert.That(Repeat(polling, TimeSpan.FromSeconds(1), 8).Longest, Is.EqualTo(TimeSpan.Zero));
    }

    private static PollTime Repeat(PollTime polling, TimeSpan waited, int times)
    {
        for (var i = 0; i < times; i++) polling.Note(waited);
        return polling;
    }
}
