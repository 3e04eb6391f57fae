using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Gateway.Cluster.Alerts;
using Gateway.Cluster.Machines.Failures;
using Gateway.Cluster.Reports;
using Gateway.Replication.Owner;
using Gateway.Replication.Owner.Spreading;
using Gateway.Replication.Trays;
using Gateway.Settings;
using Gateway.Tests.Administration.Api;

namespace Gateway.Tests.Cluster.Alerts;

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
        AvailableBytes = 1L << 30,
        DamageFound = 0,
        DamageRepaired = 0,
    };

    [Test]
    public void Indexes_that_outgrow_the_memory_are_reported_with_a_size_that_is_enough()
    {
        Assert.That(StatusAlerts.Find("a", new MemoryPlan(1L << 30), volumes: 1, 400 << 20).Single().ToString(), Does.Contain("--memory 2G"));
        Assert.That(StatusAlerts.Find("a", new MemoryPlan(2L << 30), volumes: 1, 400 << 20), Is.Empty);
    }

    [TestCase(1, ExpectedResult = "NodeAway:files/a")]
    [TestCase(2, ExpectedResult = "NodeAway:files/a NodeAway:files/b WritesBlocked:files")]
    public string Lost_large_packets_name_the_mtu_and_are_critical_without_a_majority(int nodes)
    {
        var volume = With(Up with { Id = "a" });
        volume = volume with { Nodes = [.. volume.Nodes.Select((node, at) => at < nodes ? node with { State = "silent", Problem = NodeStanding.LargePacketsLost } : node)] };
        var alerts = new StatusAlerts().Find(volume, default).ToList();
        Assert.That(alerts.Select(alert => alert.Advice), Is.All.Contains("MTU").And.None.Contains("replace"));
        return string.Join(' ', alerts.Select(alert => alert.Id));
    }

    [TestCase("standby", "a", ExpectedResult = "Gateway b gets no report from a, which serves files, more")]
    [TestCase("standby", "c", ExpectedResult = null)]
    [TestCase("owner", "a", ExpectedResult = null)]
    public string? An_owner_that_gives_no_report_is_one_alert_while_it_is_the_owner(string role, string owner)
    {
        var volume = With(Up) with { Role = role, Gateway = "b", Owner = owner };
        return StatusAlerts.FindUnreported([volume, volume with { Name = "more" }], new HashSet<string> { "a" }).SingleOrDefault()?.Summary;
    }

    [Test]
    public void The_rules_for_prometheus_are_built_in_with_the_same_times()
    {
        var rules = File.ReadAllText(ApiFixture.InRepository("container/alerts.yml")).Split("- alert: ")[1..].Select(rule =>
            (rule.Split('\n')[0], DurationText.TryParse(Regex.Match(rule, @"\n +for: (\w+)").Groups[1].Value, out var time) ? time : TimeSpan.Zero));
        Assert.That(rules, Is.Not.Empty.And.SubsetOf(AlertRule.All.Select(rule => (rule.Name, rule.For))));
    }

    [TestCase(null, null, ExpectedResult = false)]
    [TestCase(59, 29, ExpectedResult = false)]
    [TestCase(61, 29, ExpectedResult = true)]
    [TestCase(null, 61, ExpectedResult = true)]
    public bool A_scrub_is_overdue_after_sixty_days(int? endedDaysAgo, int? beganDaysAgo)
    {
        var (now, day) = (DateTimeOffset.UnixEpoch, TimeSpan.FromDays(1));
        var node = Up with { ScrubbedAt = now - endedDaysAgo * day, ScrubBeganAt = now - beganDaysAgo * day };
        return new StatusAlerts().Find(With(node), now).Any(alert => alert.Rule == "ScrubOverdue");
    }

    // Over a range, such a panel shows the last value that there was, however old.
    [Test]
    public void The_figures_of_the_dashboard_are_of_this_moment()
    {
        var panels = JsonNode.Parse(File.ReadAllText(ApiFixture.InRepository("container/dashboard.json")))!["panels"]!.AsArray();
        var queries = panels.Where(panel => $"{panel!["type"]}" == "stat").SelectMany(panel => panel!["targets"]!.AsArray());
        Assert.That(queries.Select(query => ((bool?)query!["instant"], (bool?)query["range"])), Is.Not.Empty.And.All.EqualTo((true, false)));
    }

    [Test]
    public void The_sentence_names_the_worst()
    {
        Assert.That(SentenceOf(With(Up)), Is.EqualTo("Healthy"));
        Assert.That(SentenceOf(With(Up with { OwedSlices = 1 })), Does.Contain("needs healing"));
        Assert.That(SentenceOf(With(Up with { OwedSlices = 1 }) with { AvailableBytes = 9 }), Does.Contain("90% full"));
        Assert.That(SentenceOf(With(Up with { DamageFound = 1 }) with { AvailableBytes = 9 }), Does.Contain("Corrupt data"));
        Assert.That(SentenceOf(With(Up with { DamageFound = 1, State = "down" })), Does.Contain("is down"));
        Assert.That(SentenceOf(With(Up with { State = "down" }) with { State = "waiting" }), Does.Contain("is unavailable"));
        Assert.That(SentenceOf(With(Up) with { Role = "standby", Owner = "gw2" }), Does.Contain("gw2 is not responding"));
    }

    [TestCase("a b c", "a", "Tolerates 1 failure. There is only one gateway, which is a single point of failure.")]
    [TestCase("a b c", "a b", "Tolerates 1 failure. If a gateway fails, another takes over.")]
    [TestCase("a b c", "d d", "Tolerates 1 failure. All gateways share one machine, which is a single point of failure.")]
    [TestCase("a a c", "a c", "Tolerates 1 failure. However, too many nodes share one machine, which is a single point of failure. If a gateway fails, another takes over.")]
    [TestCase("a a b b c", "a c", "Tolerates 2 failures. If a gateway fails, another takes over.")]
    [TestCase("127.0.0.1 127.0.0.2 localhost", "a b", "Tolerates 1 failure. All nodes are on this machine.")]
    public void The_tolerance_counts_machines_and_gateways(string nodes, string gateways, string expected)
    {
        var volume = With(Up) with { Nodes = [.. nodes.Split(' ').Select((host, at) => Up with { Id = $"n{at}", Address = $"{host}:{7001 + at}" })] };
        Assert.That(Health.Of([volume], [], gateways.Split(' ')).Reason, Is.EqualTo($"Every file is on {volume.Nodes.Count} nodes. {expected}"));
    }

    [TestCase(1, null, "They share one disk, and the files do not survive its loss.")]
    [TestCase(2, 0, "To survive the loss of any disk, they need a third: nasgate disk add")]
    [TestCase(3, 1, "The files survive the loss of 1 disk.")]
    public void A_single_machine_says_whether_it_survives_the_loss_of_a_disk(int disks, int? journalSurvives, string expected)
    {
        var layout = new VolumeLayout { Protection = Protection.Copies(3), Voters = 3, Nodes = [] };
        var status = new LayoutStatus { Layout = layout, IsCurrent = true, Domain = FailureDomain.Disk, Survives = 2, JournalSurvives = journalSurvives ?? 0 };
        var volume = With(Up) with
        {
            Nodes = [.. Enumerable.Range(0, 3).Select(at => Up with { Id = $"n{at}", Address = NodeReport.InProcess })],
            Disks = disks,
            Layout = journalSurvives is null ? null : LayoutReport.Of(status),
        };
        Assert.That(Health.Of([volume], [], [null]).Reason, Does.EndWith($"All nodes are on this machine. {expected}"));
    }

    [Test]
    public void A_voter_that_is_behind_or_full_is_no_spare([Values] bool isFull)
    {
        var layout = new VolumeLayout { Protection = Protection.Copies(3), Voters = 3, Nodes = [] };
        var volume = With(isFull ? Up with { State = "full" } : Up with { IsBehind = true });
        var spread = volume with { Layout = LayoutReport.Of(new LayoutStatus { Layout = layout, IsCurrent = true, JournalSurvives = 1 }) };
        Assert.That(Health.Of([volume], [], [null]).Reason, Does.Contain("Cannot tolerate a node failure"));
        Assert.That(NodeFailures.LimitJournal(spread).Layout!.JournalSurvives, Is.Zero);
        Assert.That(NodeFailures.LimitJournal(spread with { Nodes = With(Up).Nodes }).Layout!.JournalSurvives, Is.EqualTo(1));
    }

    [TestCase(StorageState.Lost, null, "nasgate extract")]
    [TestCase(StorageState.Active, "down", "back online: gone")]
    [TestCase(StorageState.Active, "up", null)]
    public void Content_that_needs_an_absent_node_is_an_alert(StorageState given, string? state, string? advice)
    {
        var alert = FindWithout(given, state, survives: -1).SingleOrDefault(one => one.Rule == "ContentUnreadable");
        Assert.That(alert?.Advice, advice is null ? Is.Null : Does.Contain(advice));
    }

    [Test]
    public void A_lost_node_is_not_to_be_given_up_again() =>
        Assert.That(FindWithout(StorageState.Lost, "down", survives: 1).Single().Advice, Does.Contain("add one").And.Not.Contain("node lost"));

    [Test]
    public void A_clock_that_went_back_is_an_alert() => Assert.That(
        new StatusAlerts().Find(With(Up) with { ClockStep = new(DateTimeOffset.UnixEpoch, 86_460) }, DateTimeOffset.UnixEpoch).Single().Summary,
        Is.EqualTo("The clock of volume files went back by 1d 00:01:00 at 1970-01-01 00:00:00Z"));

    [Test]
    public void Damage_is_an_alert_for_an_hour_after_it_was_found()
    {
        var alerts = new StatusAlerts();
        int CountAt(int minute, int found) => alerts.Find(With(Up with { DamageFound = found }), DateTimeOffset.UnixEpoch.AddMinutes(minute)).Count();
        Assert.That((CountAt(0, 1), CountAt(59, 1), CountAt(60, 1), CountAt(61, 2)), Is.EqualTo((1, 1, 0, 1)));
    }

    [Test]
    public void A_nearly_full_volume_stays_an_alert_until_an_eighth_is_available()
    {
        var alerts = new StatusAlerts();
        int CountAt(int percent) => alerts.Find(With(Up) with { TotalBytes = 100L << 30, AvailableBytes = (long)percent << 30 }, default).Count();
        Assert.That((CountAt(11), CountAt(9), CountAt(12), CountAt(13), CountAt(11)), Is.EqualTo((0, 1, 1, 0, 0)));
    }

    [TestCase(true, "nasgate disk add PATH")]
    [TestCase(false, "nasgate node add NEW --for space")]
    public void A_nearly_full_volume_names_the_way_in_which_its_gateway_grows(bool hasOwnNodes, string command)
    {
        var volume = With(Up) with { TotalBytes = 100L << 30, AvailableBytes = 5L << 30 };
        Assert.That(new StatusAlerts().Find(volume, default, hasOwnNodes).Single().Advice, Does.EndWith(command));
    }

    [TestCase(9, ExpectedResult = "")]
    [TestCase(40, ExpectedResult = "LittleRoom:files/n")]
    public string A_node_full_of_history_is_an_alert_only_if_that_does_not_give_way(long freePercent)
    {
        var stored = new StorageNode("n", "host");
        var layout = new VolumeLayout { Protection = Protection.Copies(3), Voters = 3, Nodes = [stored] };
        var volume = With(Up with { AvailableBytes = 9L << 30 }) with
        {
            TotalBytes = 100L << 30,
            AvailableBytes = (freePercent + 50) << 30,
            ReclaimableBytes = 50L << 30,
            Layout = LayoutReport.Of(new LayoutStatus { Layout = layout, Nodes = [new(new(stored, Presence.Up) { UsedBytes = 91L << 30 }, false, 1)] }),
        };
        return string.Join(' ', new StatusAlerts().Find(volume, default).Select(alert => alert.Id));
    }

    [TestCase(false, ExpectedResult = null)]
    [TestCase(true, ExpectedResult = "The history of volume files is shorter than 7 days")]
    public string? A_shortened_history_is_an_alert(bool isShortened) =>
        new StatusAlerts().Find(With(Up) with { History = new(7 * 86_400, default, 0, isShortened, 0, 0) }, default).SingleOrDefault()?.Summary;

    [Test]
    public void A_refused_writer_is_named_with_the_command_that_gives_the_history_up()
    {
        var history = new HistoryReport(86_400, default, 5, false, 0, 0, 5, ["eve at 10.0.0.9 over SMB"]);
        var alert = new StatusAlerts().Find(With(Up) with { History = history }, default).Single();
        Assert.That(alert.Summary, Is.EqualTo("Volume files refuses the writes of eve at 10.0.0.9 over SMB, to keep its history"));
        Assert.That(alert.Advice, Does.EndWith("nasgate history release --volume files"));
    }

    [TestCase(15, ExpectedResult = 0)]
    [TestCase(13, ExpectedResult = 1)]
    public int A_certificate_is_an_alert_in_its_last_two_weeks(int days) =>
        StatusAlerts.Find([new CertificateReport { Role = "node", Name = "n", Expires = default, SecondsLeft = days * 86400, State = "" }]).Count();

    /// <param name="state">Null for a node to which the owner has no link.</param>
    private static IEnumerable<Alert> FindWithout(StorageState given, string? state, int survives)
    {
        var gone = new StorageNode("gone", "far") { State = given };
        var layout = new VolumeLayout { Protection = Protection.Copies(1), Voters = 3, Nodes = [gone] };
        var status = new LayoutStatus { Layout = layout, IsCurrent = true, Survives = survives, NeedsAbsentNodes = survives < 0 && state != "up", Nodes = [new(new(gone, Presence.Down), false, 1)] };
        return new StatusAlerts().Find(With(state is null ? Up : Up with { Id = "gone", State = state }) with { Layout = LayoutReport.Of(status) }, DateTimeOffset.UnixEpoch);
    }

    private static VolumeReport With(NodeReport node) => VolumeStatus.Starting("files").ToReport() with
    {
        Role = "owner",
        State = "serving",
        TotalBytes = 10L << 30,
        AvailableBytes = 1L << 30,
        Nodes = [node, Up with { Id = "b" }, Up with { Id = "c" }],
    };

    private static string SentenceOf(VolumeReport volume) => Health.Of([volume], new StatusAlerts().Find(volume, DateTimeOffset.UnixEpoch), [null]).Summary;
}
