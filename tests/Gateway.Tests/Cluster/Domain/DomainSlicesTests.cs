using System.Net;
using Gateway.Cluster.Domain;
using Gateway.Cluster.Records;
using Gateway.Cluster.Recovery;
using Gateway.FileSystem.Security;
using Gateway.Identity.Users;
using Gateway.Identity.Users.Domains;
using Gateway.Tests.Identity.Kerberos;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Cluster.Domain;

public sealed class DomainSlicesTests : RealmFixture
{
    private ClusterFormats _formats = null!;

    private DomainSlices Slices => new(Control, Users, _formats, Time);

    private DomainIds Ids => Users.Domain.Newest!.Ids!;

    [SetUp]
    public async Task StartAsync()
    {
        _formats = await ClusterFormats.StartAsync(Control, "a", new BackgroundLoops(Time), NullLogger.Instance, false, default);
        Users.Domain.AssignIds = Slices.TryAssignAsync;
        await TestRealm.JoinAsync(Users);
    }

    [TearDown]
    public async Task StopAsync() => await _formats.DisposeAsync();

    // From sss_idmap_sid_to_unix of libsss_idmap 2.8.
    [TestCase(200_000u, 832_600_000u)]
    [TestCase(399_999u, 832_799_999u)]
    [TestCase(400_000u, 313_800_000u)]
    [TestCase(2_199_999u, 1_754_199_999u)]
    [TestCase(2_200_000u, 1_544_400_000u)]
    [TestCase(1_073_741_823u, 131_541_823u)]
    public async Task A_ticket_gives_the_ids_of_SSSD(uint rid, uint id)
    {
        var user = (await LogOnAsync(rid, 7_000_002))!;

        Assert.That((user.Uid, user.Groups.Single(), Ids.SidOf(id)), Is.EqualTo((id, 627_000_002u, SidOf(rid))));
        await Assert.ThatAsync(() => Users.RequireOwnIdsAsync([id], default).AsTask(), Throws.Exception.With.Message.Contains("reserved"));
    }

    [Test]
    public async Task The_ids_of_present_and_removed_accounts_are_avoided()
    {
        await Users.AddAsync(new NewUser("eve", "password") { Groups = [832_600_007] }, default);
        await Users.RetireGidAsync(832_800_007, default);

        Assert.That((await LogOnAsync(200_000))!.Uid, Is.EqualTo(833_000_000));
        Assert.That(DomainCheck.OfRids(200_000, Record).Result, Is.EqualTo(CheckResult.Ok));
        Assert.That(DomainCheck.OfRids(200_001, Record).Text, Does.EndWith("slices from RID 200000"));
    }

    [Test]
    public async Task Two_gateways_agree_on_slices_that_want_the_same_ids()
    {
        var sids = Enumerable.Sequence(11u, 1000u, 1u).Select(slice => slice * DomainIds.Count).GroupBy(rid => IdRanges.OfSssd(Record.Sid!, rid))
            .First(same => same.Count() == 2).Select(SidOf).ToList();
        var other = new UserDirectory(Control, Users.Domain.Secrets, Time);
        await other.ReadAsync(default);

        await Slices.AssignAsync([sids[1]], default);
        var user = (await LogOnAsync(1104, sids[1].RelativeId))!;
        Assert.That(other.IsCurrent(user), Is.False, "it does not know the group's SID yet");
        await new DomainSlices(Control, other, _formats, Time).AssignAsync(sids, default);

        Assert.That(sids.Select(other.Domain.Newest!.Ids!.IdOf), Is.EqualTo([user.Groups[0] + DomainIds.Count, user.Groups[0]]));
        Assert.That(other.IsCurrent(user));
    }

    [Test]
    public async Task The_slices_have_a_limit()
    {
        Assert.That(await LogOnAsync(uint.MaxValue), Is.Null);
        await Slices.AssignAsync([.. Enumerable.Sequence(1u, 63u, 1u).Select(slice => SidOf(slice * DomainIds.Count))], default);

        Assert.That((await LogOnAsync(20_000_000, 30_000_000))!.OtherSids, Is.EqualTo([SidOf(30_000_000)]));
        Assert.That(await LogOnAsync(30_000_001), Is.Null);
        Assert.That(DomainCheck.OfRids(30_000_500, Record).Text, Does.Contain("all 64 further slices"));
    }

    [Test]
    public async Task Nothing_is_stored_while_a_gateway_is_older()
    {
        await using var older = await Control.AnnounceAsync("gateways/b", """{"address":"","format":6}""", TimeSpan.FromHours(1), default);

        Assert.That(await LogOnAsync(250_001), Is.Null);
        Assert.That(Record.ToJson(), Does.Not.Contain("slices"));
    }

    [Test]
    public async Task A_session_keeps_a_group_whose_slice_comes_later()
    {
        var user = (await LogOnAsync(1104))! with { OtherSids = [SidOf(250_001)] };
        var standing = new AccountStanding(true, [user.Gid]) { OtherSids = user.OtherSids };
        await Slices.AssignAsync([], default);

        Assert.That(user.ToToken(Users.SidsOf(Guid.Empty)).Contains(SidOf(250_001)));
        var renewed = Users.Regroup(user)!;
        Assert.That(renewed.Groups, Is.EqualTo([832_650_001]));
        Assert.That(standing.ApplyTo(renewed, Ids), Is.SameAs(renewed));
    }

    [Test]
    public async Task Slices_outlast_an_older_export_and_are_in_the_public_copy()
    {
        await Slices.AssignAsync([], default);
        var export = ClusterDocument.Of(Guid.Empty, await Control.ListAsync("", default));
        await Slices.AssignAsync([SidOf(7_000_002)], default);
        await ClusterImport.RunAsync(Control, Guid.Empty, export, overwrites: true, default);

        var copy = DomainRecord.Parse(PublicValues.Of(ControlValues.Of(await Control.ListAsync("", default))).Find(DomainRecord.Key)!.Json);
        Assert.That((copy.FindIds()!.IdOf(SidOf(7_000_002)), copy.FindNeed().Format), Is.EqualTo((627_000_002u, 7)));

        await Users.Domain.ChangeAsync(now => now!.Record with { Slices = new Dictionary<uint, uint> { [200_000] = 800_000 } }, default);
        await Assert.ThatAsync(
            () => ClusterImport.RunAsync(Control, Guid.Empty, export, overwrites: true, default), Throws.Exception.With.Message.Contains("disagree"));
    }

    private static Sid SidOf(uint rid) => TestRealm.Ids.Domain.With(rid);

    private async Task<AuthenticatedUser?> LogOnAsync(uint rid, params uint[] groups)
    {
        using var client = new TicketClient(TestTicket.Of(TestRealm.Logon("ann", rid, groups)));
        var logon = await Users.Tickets.AcceptAsync(client.Token, IPAddress.Loopback, default);
        logon.Context?.Dispose();
        return logon.User;
    }
}
