using Gateway.Cli.Calls;

namespace Gateway.Tests.Cli;

public sealed class UnversionedClientTests
{
    /// <summary>The standard limit of 100 seconds is too short for a move or a deletion on a busy cluster.</summary>
    [Test]
    public void No_request_has_a_time_limit()
    {
        using var client = UnversionedClient.Open();
        Assert.That(client.Timeout, Is.EqualTo(Timeout.InfiniteTimeSpan));
    }
}
