using System.Net;
using Gateway.FileSystem.Security;
using Gateway.Identity.Users;
using Gateway.Identity.Users.Domains;
using Gateway.Protocol.Kerberos;
using Gateway.Tests.Identity.Kerberos;
using Gateway.Tests.Smb.Authentication;

namespace Gateway.Tests.Identity.Users.Domains;

public sealed class TicketAcceptorTests : LogonFixture
{
    private static readonly KeytabEntry OtherKey = TestRealm.Key with { Key = new byte[32] };

    private readonly List<string> _advice = [];

    [SetUp]
    public async Task JoinAsync()
    {
        _advice.Clear();
        Users.Tickets.Advice.Given += _advice.Add;
        await TestRealm.JoinAsync(Users);
    }

    [Test]
    public async Task A_ticket_gives_the_user_the_end_and_a_shared_key()
    {
        var ticket = TestTicket.Ann;
        using var client = new TicketClient(ticket);
        var logon = await Users.Tickets.AcceptAsync(client.Token, IPAddress.Loopback, default);
        using var context = logon.Context!;
        Assert.That(_advice, Is.Empty);
        client.Finish(logon.Reply);

        Assert.That((logon.User!.Name, logon.User.Uid, logon.User.Gid), Is.EqualTo((@"CORP\ann", 401_104, 400_513)));
        Assert.That(logon.User.TicketEnd?.ToUnixTimeSeconds(), Is.EqualTo(ticket.End.ToUnixTimeSeconds()));
        Assert.That(context.GetSessionKey(), Has.Length.EqualTo(32).And.EqualTo(client.Context.GetSessionKey()));
        Assert.That(context.Unwrap(client.Context.Wrap("text"u8)), Is.EqualTo("text"u8.ToArray()));
        Assert.That(context.Unwrap(client.Context.Wrap("text"u8, encrypts: false)), Is.Null);
    }

    [Test]
    public async Task All_groups_of_domains_count_and_no_builtin_one()
    {
        string[] extra = ["S-1-5-21-1-2-3-1300", "S-1-5-21-7-8-9-1000", "S-1-5-32-544", "S-1-22-1-0"];
        var logon = await AcceptAsync(TestTicket.Of(TestRealm.Logon("ann", 1104, 1200, 200_000) with
        {
            ExtraSids = [.. extra.Select(sid => Sid.Parse(sid).ToBytes())],
            ResourceDomainSid = TestRealm.Ids.Domain.ToBytes(),
            ResourceRids = [1400],
        }));
        Assert.That(logon.User!.Groups, Is.EqualTo(new uint[] { 401_200, 401_300, 401_400 }));
        Assert.That(logon.User.OtherSids.Select(sid => $"{sid}"), Is.EqualTo(["S-1-5-21-1-2-3-200000", extra[1]]));
    }

    [TestCaseSource(nameof(Refused))]
    public async Task A_wrong_ticket_is_refused_and_explained_once(object ticket, object cause, string advice)
    {
        await AcceptAsync((TestTicket)ticket);
        var logon = await AcceptAsync((TestTicket)ticket);
        Assert.That(_advice.Single(), Does.Contain(advice));
        Assert.That(logon.Failure, Is.EqualTo(cause));
        Assert.That(logon.User, Is.Null);
    }

    [Test]
    public async Task A_token_works_once_however_it_is_cut_or_changed()
    {
        using var client = new TicketClient(TestTicket.Ann);
        Assert.That((await AcceptAsync(client.Token)).User, Is.Not.Null);
        Assert.That((await AcceptAsync(client.Token)).Failure, Is.EqualTo(LogonFailure.Replayed));
        for (var at = 0; at < client.Token.Length; at++)
        {
            byte[] changed = [.. client.Token];
            changed[at] ^= (byte)(1 << (at % 8));
            Assert.That((await AcceptAsync(changed)).User, Is.Null);
            Assert.That((await AcceptAsync(client.Token[..at])).Failure, Is.EqualTo(LogonFailure.Malformed));
        }
    }

    [Test]
    public async Task A_ticket_that_has_just_ended_lasts_for_the_clock_skew()
    {
        var end = TimeProvider.System.GetUtcNow().AddSeconds(-10);
        Assert.That((await AcceptAsync(TestTicket.Ann with { End = end })).User!.TicketEnd, Is.GreaterThan(end.AddMinutes(4)));
    }

    [Test]
    public async Task A_block_of_the_user_or_a_group_ends_logons([Values(401_104u, 401_200u, 400_513u)] uint id)
    {
        var user = (await AcceptAsync(TestTicket.Ann)).User!;
        Assert.That(Users.IsCurrent(user));
        await Users.Domain.ChangeAsync(known => known!.Record with { Blocked = [new DomainAccount(@"CORP\x", id, id != user.Uid)] }, default);
        Assert.That(Users.IsCurrent(user), Is.False);
        Assert.That((await AcceptAsync(TestTicket.Ann)).Failure, Is.EqualTo(LogonFailure.Disabled));
    }

    [TestCase("alice", ExpectedResult = "alice")]
    [TestCase("nfs/ws1.corp.test", ExpectedResult = "")]
    [TestCase("Alice", ExpectedResult = null)]
    [TestCase("alice/admin", ExpectedResult = null)]
    [TestCase("bob", ExpectedResult = null)]
    [TestCase("root", ExpectedResult = null)]
    [TestCase("alice", "alice$", ExpectedResult = null)]
    public async Task<string?> In_a_plain_realm_a_principal_is_the_user_of_that_name(string principal, string? account = null)
    {
        await TestRealm.JoinAsync(Users, isPlain: true);
        return (await AcceptAsync(new TestTicket(principal, account is null ? null : TestPac.Encode(TestRealm.Logon(account, 1104))))).User?.Name;
    }

    private static IEnumerable<TestCaseData> Refused()
    {
        var (ann, absurd) = (TestTicket.Ann, TestTicket.Ann);
        absurd.Logon.AsSpan(TestPac.GroupCountAt, 4).Fill(0xFF);
        (TestTicket, LogonFailure, string)[] cases =
        [
            (ann with { Key = OtherKey with { Name = "cifs/other.corp.test" } }, LogonFailure.ForeignTicket, "connect to files.corp.test"),
            (ann with { Key = OtherKey with { Version = 3 } }, LogonFailure.UnknownKey, "key 3"),
            (ann with { Key = OtherKey with { Type = 23 } }, LogonFailure.UnknownKey, "AES"),
            (ann with { Key = OtherKey }, LogonFailure.Altered, "does not open"),
            (ann with { PacKey = new byte[32] }, LogonFailure.Altered, "signed PAC"),
            (new TestTicket("alice"), LogonFailure.Altered, "alice@CORP.TEST has a ticket without"),
            (ann with { SkewSeconds = 900 }, LogonFailure.ClockSkew, "NTP"),
            (ann with { End = TimeProvider.System.GetUtcNow().AddMinutes(-20) }, LogonFailure.TicketExpired, "expired"),
            (ann with { ClientRealm = "OTHER.TEST" }, LogonFailure.ForeignTicket, "trusts"),
            (TestTicket.Of(TestRealm.Logon("ann", 1104) with { DomainSid = Sid.Parse("S-1-5-21-7-8-9").ToBytes() }), LogonFailure.ForeignTicket, "another domain"),
            (TestTicket.Of(TestRealm.Logon("ann", 200_000)), LogonFailure.UnknownUser, "RID"),
            (TestTicket.Of(TestRealm.Logon("../x", 1104)) with { Client = "x" }, LogonFailure.Malformed, "account name"),
            (TestTicket.Of(TestRealm.Logon("ann", 1104, [.. Enumerable.Sequence(2000u, 3024u, 1u)])), LogonFailure.Malformed, "1024 groups"),
            (absurd, LogonFailure.Malformed, "invalid PAC"),
        ];
        return cases.Select(one => new TestCaseData(one.Item1, one.Item2, one.Item3).SetArgDisplayNames(one.Item3));
    }

    private async Task<TicketLogon> AcceptAsync(TestTicket ticket)
    {
        using var client = new TicketClient(ticket);
        return await AcceptAsync(client.Token);
    }

    private async Task<TicketLogon> AcceptAsync(byte[] token)
    {
        var logon = await Users.Tickets.AcceptAsync(token, IPAddress.Loopback, default);
        logon.Context?.Dispose();
        return logon;
    }
}
