using System.Security.Cryptography.X509Certificates;
using Gateway.Cluster.Alerts;
using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Certificates;
using Gateway.Cluster.Records;
using Gateway.Cluster.Reports;
using Gateway.Hosting.Nodes;
using Gateway.Replication.Links.Tls;
using Gateway.Tests.Cluster.Machines.Joining;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Cluster.Machines.Certificates;

[Category("Slow")]
public sealed class CertificateUpkeepTests
{
    private readonly Dictionary<string, MachineIdentity> _machines = [];
    private InvitingCluster _cluster = null!;
    private IReadOnlySet<string> _revoked = new HashSet<string>();

    private CertificateRecords Records => new(_cluster.Control);

    [SetUp]
    public async Task StartAsync()
    {
        _cluster = new InvitingCluster();
        await _cluster.StartAsync();
        var token = await _cluster.InviteAsync();
        _machines["b"] = await _cluster.JoinAsync("b", token);
        _machines["w"] = await _cluster.JoinAsync("w", token, isWitness: true);
    }

    [TearDown]
    public async Task StopAsync() => await _cluster.DisposeAsync();

    [Test]
    public async Task Over_two_years_every_certificate_stays_valid_for_most_of_a_year()
    {
        for (var day = 0; day <= 730; day += 10)
        {
            _cluster.Time.Ahead = TimeSpan.FromDays(day);
            await UpkeepAsync();
            foreach (var name in _machines.Keys)
            {
                await FollowAsync(name);
                Assert.That(await DaysLeftAsync(name), Is.InRange(294, 365), $"{name} on day {day}");
            }
        }

        var issued = (await Records.Issued(_machines["w"].Own.Key).FindAsync(default))!;
        Assert.That(issued.Certificates.Keys, Is.EquivalentTo(["machine", "node1"]));
        Assert.That(issued.Serials, Has.Count.AtMost(2 * 7), "those of expired certificates are dropped");
        using var renewed = X509Certificate2.CreateFromPem(issued.Certificates["machine"]);
        Assert.That((renewed.MatchesHostname(_machines["w"].Own.Address), MachineCertificate.IsOfGateway(renewed)), Is.EqualTo((true, false)));
    }

    [Test]
    public async Task A_node_certificate_of_an_earlier_version_gets_the_usage_of_a_client_at_once()
    {
        var record = Records.Issued(_machines["b"].Own.Key);
        using var present = X509Certificate2.CreateFromPem((await record.FindAsync(default))!.Certificates["node1"]);
        var request = MachineCertificate.RequestLike(present);
        request.CertificateExtensions[^1] = new X509EnhancedKeyUsageExtension([new("1.3.6.1.5.5.7.3.1")], true);
        using var authority = LinkAuthority.Read(_cluster.Authority.Record.Certificate, SealedKeys.Open(_cluster.Authority.Record.SealedKey, InvitingCluster.Secret));
        using var old = authority.Sign(request, _cluster.Time.GetUtcNow(), MachineAuthority.CertificateLife);
        await record.ChangeAsync(one => one! with { Certificates = new Dictionary<string, string>(one.Certificates) { ["node1"] = old.ExportCertificatePem() } }, default);

        await UpkeepAsync();

        var issued = (await record.FindAsync(default))!;
        using var renewed = X509Certificate2.CreateFromPem(issued.Certificates["node1"]);
        Assert.That((LinkUsage.AllowsClient(old), LinkUsage.AllowsClient(renewed), _cluster.Authority.IsDue(issued, _cluster.Time.GetUtcNow())), Is.EqualTo((false, true, false)));
    }

    [Test]
    public async Task A_machine_that_was_off_for_years_starts_with_temporary_certificates()
    {
        var (files, own) = (_cluster.FilesOf("b"), _machines["b"].Own);
        Assert.That(files.RenewIfExpired(own, InvitingCluster.Secret, _cluster.Time.GetUtcNow()), Is.False);

        _cluster.Time.Ahead = TimeSpan.FromDays(1000);
        Assert.That(files.RenewIfExpired(own, InvitingCluster.Secret, _cluster.Time.GetUtcNow()), Is.True);
        await FollowAsync("b");
        Assert.That(await DaysLeftAsync("b"), Is.InRange(44, 45), "the expired ones in the control plane do not replace them");

        await UpkeepAsync();
        await FollowAsync("b");
        Assert.That(await DaysLeftAsync("b"), Is.InRange(364, 365));
    }

    [Test]
    public async Task A_renewal_by_a_clock_that_is_ahead_is_valid_on_all_machines()
    {
        _cluster.Time.Ahead = TimeSpan.FromDays(90);
        await UpkeepAsync();
        _cluster.Time.Ahead = TimeSpan.Zero;
        await FollowAsync("w");
        Assert.That(await DaysLeftAsync("w"), Is.InRange(454, 455));
    }

    [Test]
    public async Task A_new_node_in_a_slot_gets_its_certificate_and_renewals_although_that_of_the_earlier_node_ends_later()
    {
        _cluster.Time.Ahead = TimeSpan.FromDays(400);
        await UpkeepAsync();
        _cluster.Time.Ahead = TimeSpan.Zero;
        await FollowAsync("b");

        var own = _machines["b"].Own with { Nodes = [new MachineNode("successor", 0)] };
        using var key = _cluster.FilesOf("b").LoadOrCreateKey();
        await Records.Issued(own.Key).ChangeAsync(earlier => _cluster.Authority.Issue(own, new PublicKey(key), earlier, _cluster.Time.GetUtcNow()), default);
        for (var day = 0; day <= 400; day += 100)
        {
            _cluster.Time.Ahead = TimeSpan.FromDays(day);
            await UpkeepAsync();
            await FollowAsync("b");
            Assert.That(await DaysLeftAsync("b", node: "successor"), Is.InRange(364, 365), $"day {day}");
        }
    }

    [Test]
    public async Task A_certificate_of_an_earlier_authority_is_replaced_although_it_ends_later()
    {
        var (files, own, now) = (_cluster.FilesOf("b"), _machines["b"].Own, _cluster.Time.GetUtcNow());
        using var key = files.LoadOrCreateKey();
        using var next = MachineAuthority.Create(InvitingCluster.Secret, now.AddDays(-100));
        files.SaveAuthority(next.Record.Certificate, next.Record.SealedKey);
        files.Install(next.Issue(own, new PublicKey(key), null, now.AddDays(-100)), own.Key);
        Assert.That(await DaysLeftAsync("b"), Is.InRange(264, 265));
    }

    [Test]
    public async Task A_machine_that_has_started_years_ahead_starts_with_the_right_time_and_gives_up_its_temporary_certificates()
    {
        var (files, own) = (_cluster.FilesOf("b"), _machines["b"].Own);
        Assert.That(files.RenewIfExpired(own, InvitingCluster.Secret, _cluster.Time.GetUtcNow().AddDays(4000)));
        Assert.That(await DaysLeftAsync("b"), Is.GreaterThan(4000));

        await FollowAsync("b");
        Assert.That(await DaysLeftAsync("b"), Is.InRange(364, 365));
    }

    [Test]
    public async Task Certificates_that_an_earlier_version_has_dated_ahead_are_not_installed_and_are_replaced_if_they_were()
    {
        var (files, own, now) = (_cluster.FilesOf("b"), _machines["b"].Own, _cluster.Time.GetUtcNow());
        var record = _cluster.Authority.Record;
        using var earlier = LinkAuthority.Read(record.Certificate, SealedKeys.Open(record.SealedKey, InvitingCluster.Secret));
        using var key = files.LoadOrCreateKey();
        using var ahead = earlier.Issue(LinkRole.Node, "b", new PublicKey(key), now.AddDays(90), MachineAuthority.CertificateLife);
        var issued = new IssuedRecord("b", new Dictionary<string, string> { ["node1"] = ahead.ExportCertificatePem() }, []);

        files.Install(issued, own.Key, now);
        Assert.That(await DaysLeftAsync("b"), Is.InRange(364, 365));

        files.Install(issued, own.Key);
        Assert.That(files.RenewIfExpired(own, InvitingCluster.Secret, now.AddYears(-10)), Is.False, "this clock was never set");
        Assert.That(files.RenewIfExpired(own, InvitingCluster.Secret, now));
        Assert.That(await DaysLeftAsync("b"), Is.InRange(364, 365));
    }

    [Test]
    public async Task Removal_revokes_every_certificate_that_has_not_expired([Range(1, 4)] int failingStep)
    {
        _cluster.Time.Ahead = TimeSpan.FromDays(100);
        await UpkeepAsync();
        var serials = (await Records.Issued(_machines["b"].Own.Key).FindAsync(default))!.Serials;
        await new MachineRecords(_cluster.Control).DeleteAsync("b", default);
        _cluster.Control.StepsLeft = failingStep;
        await Assert.ThatAsync(UpkeepAsync, Throws.Exception.With.Message.EqualTo("killed"));
        await UpkeepAsync();
        await FollowAsync("w");

        Assert.That(_revoked, Is.EqualTo([_machines["b"].Own.Key]).And.EqualTo(_cluster.FilesOf("w").ReadRevoked().Keys));
        var list = CertificateRevocationListBuilder.Load(await File.ReadAllBytesAsync(_cluster.DirectoryOf("w").RevocationFile), out _);
        Assert.That(serials.Select(serial => list.RemoveEntry(Convert.FromHexString(serial.Serial))).ToList(), Has.Count.EqualTo(6).And.All.True);
        Assert.That(await Records.Issued(_machines["b"].Own.Key).FindAsync(default), Is.Null);
    }

    [Test]
    public async Task A_certificate_of_another_key_is_neither_renewed_nor_installed()
    {
        var other = (await Records.Issued(_machines["b"].Own.Key).FindAsync(default))!;
        await Records.Issued(_machines["w"].Own.Key).ChangeAsync(_ => other, default);
        _cluster.Time.Ahead = TimeSpan.FromDays(100);

        await Assert.ThatAsync(() => FollowAsync("w"), Throws.InstanceOf<CertificateException>());
        await Assert.ThatAsync(UpkeepAsync, Throws.InstanceOf<CertificateException>().With.Message.Contains("are not renewed"));
        await FollowAsync("b");
        Assert.That(await DaysLeftAsync("b"), Is.InRange(364, 365), "one bad record does not stop the renewal of others");
        Assert.That((await Records.Issued(_machines["w"].Own.Key).FindAsync(default))!.Certificates, Is.EqualTo(other.Certificates));
    }

    [Test]
    public async Task Certificates_that_end_with_the_authority_are_not_renewed_again_and_their_alert_says_what_to_do()
    {
        var (issued, ends) = (Records.Issued(_machines["b"].Own.Key), _cluster.Authority.Ends);
        _cluster.Time.Ahead = ends - _cluster.Time.GetUtcNow() - TimeSpan.FromDays(10);
        await UpkeepAsync();
        var last = (await issued.FindAsync(default))!;
        await UpkeepAsync();
        Assert.That((await issued.FindAsync(default))!.Serials, Is.EqualTo(last.Serials));

        var report = CertificateReport.Of("node", "b", ends.AddYears(-1), last.Serials[0].Expires, _cluster.Time.GetUtcNow());
        Assert.That(StatusAlerts.Find([report], ends).Single().Advice, Does.Contain("nasgate recover"));
        Assert.That(StatusAlerts.Find([report], ends.AddYears(1)).Single().Advice, Does.Contain("clocks"));
    }

    [TestCase("b", -4000, "was created later")]
    [TestCase("w", -4000, "was created later")]
    [TestCase("b", 400, null)]
    [TestCase("w", 300, null)]
    [TestCase("w", 400, "machine remove w")]
    [TestCase("b", 31 * 365, "nasgate recover")]
    public void A_machine_that_cannot_start_at_its_time_names_the_clock(string name, int days, string? advice) => Assert.That(
        _cluster.FilesOf(name).FindTimeProblem(_machines[name].Own, _cluster.Time.GetUtcNow().AddDays(days)),
        advice is null ? Is.Null : Does.StartWith("the clock of this machine shows").And.Contain(advice));

    private Task UpkeepAsync() => new CertificateUpkeep(_cluster.Control, _cluster.Authority, _cluster.Time, NullLogger.Instance).RunAsync(default);

    private async Task FollowAsync(string name)
    {
        var (directory, identity) = (_cluster.DirectoryOf(name), _machines[name]);
        using var control = ClusterControl.Borrow(_cluster.Control, identity.Cluster, _cluster.Time, NullLoggerFactory.Instance);
        await using var nodes = new MachineNodes(directory, identity, new BackgroundLoops(_cluster.Time), NullLoggerFactory.Instance);
        var updates = new MachineUpdates(directory, identity, control, nodes, keys => _revoked = keys, Assert.Fail, _cluster.Time);
        await updates.FollowRecordAsync(default);
        await updates.FollowCertificatesAsync(default);
    }

    /// <summary>Opens the node's certificate as the node does, which checks its chain, its time and its identity.</summary>
    private async Task<double> DaysLeftAsync(string name, string? node = null)
    {
        await using var tls = LinkTls.Open(_cluster.FilesOf(name).LinkFilesOf("node1"), LinkRole.Node, node ?? name, _machines[name].Cluster, _cluster.Time, NullLogger.Instance);
        return (tls.Expires - _cluster.Time.GetUtcNow()).TotalDays;
    }
}
