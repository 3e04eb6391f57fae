using System.Text.RegularExpressions;
using Gateway.Admin;
using Gateway.Alerts;
using Gateway.Replication.Owner;
using Gateway.Settings;
using Gateway.Tests.Api;

namespace Gateway.Tests.Alerts;

public sealed class StatusAlertsTests
{
    private static readonly NodeReport Up = new()
    {
        Id = "n",
        Address = "",
        State = "up",
        MatchIndex = 1,
        CommittedIndex = 1,
        OwedSlices = 0,
        LastAnswerSeconds = 0,
        AvailableBytes = 0,
        DamageFound = 0,
        DamageRepaired = 0,
    };

    [Test]
    public void The_rules_for_prometheus_are_built_in_with_the_same_times()
    {
        var rules = File.ReadAllText(ApiFixture.InRepository("container/alerts.yml")).Split("- alert: ")[1..].Select(rule =>
            (rule.Split('\n')[0], DurationText.TryParse(Regex.Match(rule, @"\n +for: (\w+)").Groups[1].Value, out var time) ? time : TimeSpan.Zero));
        Assert.That(rules, Is.Not.Empty.And.SubsetOf(AlertRule.All.Select(rule => (rule.Name, rule.For))));
    }

    [Test]
    public void The_sentence_names_the_worst()
    {
        Assert.That(SentenceOf(With(Up)), Is.EqualTo("Everything is well"));
        Assert.That(SentenceOf(With(Up with { OwedSlices = 1 })), Does.Contain("lacks"));
        Assert.That(SentenceOf(With(Up with { OwedSlices = 1 }) with { AvailableBytes = 9 }), Does.Contain("nine tenths"));
        Assert.That(SentenceOf(With(Up with { DamageFound = 1 }) with { AvailableBytes = 9 }), Does.Contain("damaged"));
        Assert.That(SentenceOf(With(Up with { DamageFound = 1, State = "down" })), Does.Contain("is down"));
        Assert.That(SentenceOf(With(Up with { State = "down" }) with { State = "waiting" }), Does.Contain("cannot be reached"));
        Assert.That(SentenceOf(With(Up) with { Role = "standby", Owner = "gw2" }), Does.Contain("gw2 does not answer"));
    }

    [Test]
    public void Damage_is_an_alert_for_an_hour_after_it_was_found()
    {
        var alerts = new StatusAlerts();
        int CountAt(int minute, int found) => alerts.Find(With(Up with { DamageFound = found }), DateTimeOffset.UnixEpoch.AddMinutes(minute)).Count();
        Assert.That((CountAt(0, 1), CountAt(59, 1), CountAt(60, 1), CountAt(61, 2)), Is.EqualTo((1, 1, 0, 1)));
    }

    [TestCase(15, ExpectedResult = 0)]
    [TestCase(13, ExpectedResult = 1)]
    public int A_certificate_is_an_alert_in_its_last_two_weeks(int days) =>
        StatusAlerts.Find([new CertificateReport { Role = "node", Name = "n", Expires = default, SecondsLeft = days * 86400, State = "" }]).Count();

    private static VolumeReport With(NodeReport node) => VolumeStatus.Starting("files").ToReport() with
    {
        Role = "owner",
        State = "serving",
        TotalBytes = 100,
        AvailableBytes = 10,
        Nodes = [node, Up with { Id = "b" }, Up with { Id = "c" }],
    };

    private static string SentenceOf(VolumeReport volume) => Health.Of([volume], new StatusAlerts().Find(volume, DateTimeOffset.UnixEpoch)).Summary;
}
