using Gateway.Cluster.Alerts;

namespace Gateway.Tests.Cluster.Alerts;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class AlertBookTests
{
    private static readonly Alert Away = AlertRule.NodeAway.Raise("files/n1", "n1 is down", "");

    private readonly List<string> _heard = [];
    private readonly Dictionary<string, DateTimeOffset> _silences = [];
    private readonly AlertBook _book;

    public AlertBookTests() => _book = new((_, text, _) => _heard.Add(text), alert => _heard.Add(alert.IsFiring ? "firing" : "resolved"));

    [Test]
    public void An_alert_is_shown_soon_told_once_after_its_time_and_resolved()
    {
        Assert.That(Look(0, Away) + Look(2) + Look(10, Away), Is.Empty, "a short state counts for nothing");
        Assert.That(Look(14, Away), Is.EqualTo("n1 is down"));
        Assert.That(Look(309, Away), Is.Empty);
        Assert.That(Look(310, Away) + Look(999, Away), Is.EqualTo("firing"));
        Assert.That(Look(1000), Is.EqualTo("Resolved: n1 is down, resolved"));
        Assert.That(_book.Shown, Is.Empty);
    }

    [Test]
    public void A_silenced_alert_is_told_when_the_silence_ends()
    {
        _silences[Away.Id] = DateTimeOffset.UnixEpoch.AddSeconds(500);
        Assert.That(Look(0, Away) + Look(499, Away), Is.EqualTo("n1 is down"));
        Assert.That(Look(500, Away), Is.EqualTo("firing"));
    }

    private string Look(int second, params Alert[] found)
    {
        _heard.Clear();
        _book.Update(found, _silences, DateTimeOffset.UnixEpoch.AddSeconds(second));
        return string.Join(", ", _heard);
    }
}
