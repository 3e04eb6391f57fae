using System.Net;
using Gateway.FileSystem.Security;
using Gateway.Identity.Users;
using Gateway.Identity.Users.Domains;
using Gateway.Tests.Cluster.Domain;
using Gateway.Tests.Identity.Kerberos;

namespace Gateway.Tests.Identity.Users.Domains;

/// <summary>Ann has a ticket with the group 401200.</summary>
public sealed class AccountStandingsTests : RealmFixture
{
    private const uint Ann = 401_104;
    private const uint Staff = 401_200;

    private FakeAccounts _accounts = null!;

    [SetUp]
    public void Create()
    {
        Users.Domain.Accounts = _accounts = new FakeAccounts();
        _accounts.SetUser(Ann, "ann", Staff);
    }

    [Test]
    public async Task An_old_ticket_does_not_get_a_former_account_into_another_gateway([Values] bool isDeleted)
    {
        if (isDeleted) _accounts.Delete(Ann);
        else _accounts.Disable(Ann);

        Assert.That(await LogOnAsync(), Is.Null);
        Assert.That(Users.Standings.ListLapses().Single().Uid, Is.EqualTo(Ann));
    }

    [Test]
    public async Task A_logon_that_differs_from_the_last_answer_asks_again()
    {
        _accounts.SetUser(Ann, "ann");
        Assert.That((await LogOnAsync())!.Groups, Has.No.Member(Staff));

        _accounts.SetUser(Ann, "ann", Staff);
        Assert.That((await LogOnAsync())!.Groups, Has.Member(Staff));
    }

    [Test]
    public async Task The_ticket_counts_until_a_controller_answers()
    {
        _accounts.IsAway = true;
        var (user, changes) = ((await LogOnAsync())!, 0);
        Users.RightsChanged += () => changes++;
        Assert.That(Users.Renew(user), Is.SameAs(user));

        _accounts.IsAway = false;
        _accounts.SetUser(Ann, "ann");
        await Users.Standings.RefreshAllAsync(default);
        await Users.Standings.RefreshAllAsync(default);
        Assert.That((changes, Users.Renew(user)!.Groups.Contains(Staff)), Is.EqualTo((1, false)));
    }

    [Test]
    public async Task Tickets_count_again_once_the_groups_are_hidden()
    {
        _accounts.SetUser(Ann, "ann", Staff, 401_999);
        Assert.That((await LogOnAsync())!.Groups, Has.Member(401_999));

        _accounts.HidesGroups = true;

        Assert.That((await LogOnAsync())!.Groups, Has.No.Member(401_999));
        Assert.That(Users.Standings.AreGroupsHidden);
    }

    [Test]
    public async Task Who_joins_a_blocked_group_is_blocked()
    {
        var user = (await LogOnAsync())!;
        await Users.Domain.ChangeAsync(now => now!.Record with { Blocked = [new(@"CORP\leavers", 401_999, IsGroup: true)] }, default);
        _accounts.SetUser(Ann, "ann", Staff, 401_999);
        await Users.Standings.RefreshAllAsync(default);

        Assert.That((Users.IsCurrent(user), await LogOnAsync()), Is.EqualTo((false, (AuthenticatedUser?)null)));
    }

    [Test]
    public async Task Accounts_are_followed_up_to_a_limit_and_until_their_time_is_up()
    {
        var standings = new AccountStandings(Users.Domain, Time);
        var follows = Enumerable.Range(0, AccountStandings.AccountsMax).Select(at => standings.FollowAsync((uint)at, Time.GetUtcNow(), default).AsTask());
        Assert.That(await Task.WhenAll(follows), Has.All.True);
        Assert.That(await standings.FollowAsync(Ann, Time.GetUtcNow(), default), Is.False);

        Time.Advance(TimeSpan.FromSeconds(1));
        await standings.RefreshAllAsync(default);
        Assert.That(await standings.FollowAsync(Ann, Time.GetUtcNow(), default));
    }

    [Test]
    public void Groups_of_other_domains_stay_and_hidden_groups_change_nothing()
    {
        var (foreign, high) = (Sid.Parse("S-1-5-21-7-8-9-1000"), TestRealm.Ids.Domain.With(250_002));
        var user = AuthenticatedUser.Anonymous with { Groups = [Staff], OtherSids = [foreign, high] };

        Assert.That(new AccountStanding(true, [400_513]).ApplyTo(user, TestRealm.Ids).OtherSids, Is.EqualTo([foreign]));
        Assert.That(new AccountStanding(true, null).ApplyTo(user, TestRealm.Ids), Is.SameAs(user));
    }

    [Test]
    public void Cutoffs_that_do_not_fit_still_void_their_sessions()
    {
        var now = Time.GetUtcNow();
        var all = Enumerable.Range(0, Cutoff.CountMax + 1).Select(at => new Cutoff(now.AddSeconds(-at), (uint)at)).ToList();
        var kept = Cutoff.Merge([new Cutoff(now - Cutoff.KeptFor, 77_777)], all, now);

        Assert.That(kept, Has.Count.EqualTo(Cutoff.CountMax));
        Assert.That(all.TrueForAll(one => kept.Any(other => other.Covers(one))));
        Assert.That(Cutoff.Merge(null, all[..^1], now), Is.EqualTo(all[..^1]));
    }

    private async Task<AuthenticatedUser?> LogOnAsync()
    {
        using var client = new TicketClient(TestTicket.Ann with { Key = Keyring.Open(Record.Keys!.Current)[0] with { Name = TestRealm.Key.Name, Version = 77 } });
        var logon = await Users.Tickets.AcceptAsync(client.Token, IPAddress.Loopback, default);
        logon.Context?.Dispose();
        return logon.User;
    }
}
