using System.Text;
using Gateway.Cluster.Domain;
using Gateway.FileSystem.Security;
using Gateway.Identity.Users.Domains;
using Gateway.Protocol.Ldap;
using Gateway.Tests.Administration.Api;
using Gateway.Tests.Identity.Kerberos;

namespace Gateway.Tests.Cluster.Domain;

public sealed class CachedAccountsTests : RealmFixture, IDirectoryLink
{
    private static readonly DomainAccount Ann = new(@"CORP\ann", 401_104, IsGroup: false);

    private CachedAccounts _accounts = null!;
    private Func<Task<List<LdapEntry>>> _answer = null!;
    private int _searches;
    private bool _isOfPrincipal;

    private DomainBlocks Blocks => new(Users.Domain, _accounts, Time);

    [SetUp]
    public void Create()
    {
        (_accounts, _searches) = (new CachedAccounts(Users.Domain, this, new PasswordTickets(new Controllers(Time), Users.Tickets), Time), 0);
        Answer(Entry("ann", 1104));
    }

    [TestCase("ann", true)]
    [TestCase(@"corp\ANN", true)]
    [TestCase("ann@corp.test", true)]
    [TestCase(@"OTHER\ann", false)]
    [TestCase("ann@other.test", false)]
    [TestCase("ann\0", false)]
    [TestCase(@"CORP\", false)]
    public async Task Only_names_of_the_domain_are_looked_up(string name, bool isFound) =>
        Assert.That(await _accounts.FindAsync(name, default), Is.EqualTo(isFound ? Ann : null));

    [Test]
    public async Task An_answer_is_fresh_for_an_hour_and_serves_for_a_week_without_a_controller()
    {
        await _accounts.FindAsync("ann", default);
        GoAway();
        foreach (var (minutes, searches) in new[] { (59, 2), (1, 4), ((7 * 24 * 60) - 61, 6) })
        {
            Time.Advance(TimeSpan.FromMinutes(minutes));
            Assert.That((await _accounts.FindAsync("ann", default), (await _accounts.FindAsync([Ann.Id, 1000], default)).Single(), _searches), Is.EqualTo((Ann, Ann, searches)));
        }

        Time.Advance(TimeSpan.FromMinutes(1));
        Assert.That(await _accounts.FindAsync([Ann.Id], default), Is.Empty);
        await Assert.ThatAsync(async () => await _accounts.FindAsync("ann", default), Throws.TypeOf<DomainUnavailableException>());
    }

    [Test]
    public async Task A_name_gives_the_new_id_as_soon_as_its_account_is_created_again()
    {
        _accounts.Remember(Ann);
        Answer(Entry("ann", 1500));

        Assert.That((await _accounts.FindAsync("ann", default))!.Id, Is.EqualTo(401_500));
    }

    [Test]
    public async Task A_slow_answer_is_not_waited_for_but_kept()
    {
        var slow = new TaskCompletionSource<List<LdapEntry>>();
        _answer = () => slow.Task;
        var finding = _accounts.FindAsync([Ann.Id], default);
        Time.Advance(TimeSpan.FromSeconds(1));
        Assert.That(await finding, Is.Empty);

        slow.SetResult([Entry("ann", 1104)]);
        await ApiFixture.UntilAsync(() => Task.FromResult(_accounts.Recall(Ann.Id) == Ann));
    }

    [Test]
    public async Task A_deleted_account_is_forgotten_and_has_no_groups()
    {
        _accounts.Remember(Ann);
        Time.Advance(TimeSpan.FromHours(1));
        Answer();

        Assert.That(await _accounts.FindAsync([Ann.Id], default), Is.Empty);
        Assert.That(await _accounts.FindStandingAsync(Ann.Id, default), Is.SameAs(AccountStanding.Absent));
    }

    [Test]
    public async Task A_command_waits_15_seconds([Values] bool isAnswered)
    {
        var slow = new TaskCompletionSource<List<LdapEntry>>();
        _answer = () => slow.Task;
        var finding = _accounts.FindAsync("ann", default).AsTask();
        Time.Advance(TimeSpan.FromSeconds(isAnswered ? 14 : 15));
        if (isAnswered) slow.SetResult([Entry("ann", 1104)]);

        await Assert.ThatAsync(() => finding, isAnswered ? Is.EqualTo(Ann) : Throws.TypeOf<DomainUnavailableException>());
    }

    [TestCase("512", "0", true)]
    [TestCase("512", "9223372036854775807", true)]
    [TestCase("528", "", true)]
    [TestCase("514", "0", false)]
    [TestCase("512", "1", false)]
    public async Task The_standing_has_the_state_and_all_groups_of_domains(string control, string expires, bool isEnabled)
    {
        Sid[] groups = [TestRealm.Ids.Domain.With(1200), TestRealm.Ids.Domain.With(513), TestRealm.Ids.Domain.With(250_002), WellKnownSids.Administrators];
        var texts = new[] { ("primaryGroupID", "513"), ("userAccountControl", control), ("accountExpires", expires) }.Select(one => (Name: one.Item1, Value: Encoding.UTF8.GetBytes(one.Item2)));
        Answer(new LdapEntry("CN=ann", texts.Concat(groups.Select(sid => (Name: "tokenGroups", Value: sid.ToBytes()))).ToLookup(one => one.Name, one => one.Value)));
        Users.Domain.Accounts = _accounts;
        var user = (await Users.Lookup.FindUserAsync(Ann.Id, default))!;

        Assert.That(user.IsDisabled, Is.Not.EqualTo(isEnabled));
        Assert.That(user.Groups, Is.EqualTo(new[] { 400_513u, 401_200u }));
        Assert.That(user.OtherSids, Is.EqualTo([groups[2]]));
    }

    [TestCase("first.last@corp.test")]
    [TestCase("First.Last@example.test")]
    public async Task A_principal_name_finds_and_blocks_its_account(string name)
    {
        _answer = () => Task.FromResult<List<LdapEntry>>(_isOfPrincipal ? [Entry("ann", 1104, principal: name.ToLowerInvariant())] : []);
        Users.Domain.Accounts = _accounts;
        Assert.That(await Users.Lookup.FindAsync(name, default), Is.EqualTo(Ann));

        await Blocks.BlockAsync(name, default);
        Assert.That(Record.Blocked.Single(), Is.EqualTo(Ann));
        await Blocks.UnblockAsync(name, default);
        Assert.That((Record.Blocked.Count, Record.Cutoffs!.Single().Id), Is.EqualTo((0, Ann.Id)));

        GoAway();
        Assert.That(await _accounts.FindAsync(name, default), Is.EqualTo(Ann));
    }

    [Test]
    public async Task Mailing_lists_and_accounts_without_an_id_are_not_found()
    {
        Answer(Entry("all", 1300, "2"), Entry("alan", 200_000), Entry("ann", 1104));

        Assert.That((await _accounts.SearchAsync("a", default)).Single(), Is.EqualTo(Ann));
    }

    [Test]
    public async Task Another_domain_of_the_same_name_does_not_get_the_answers()
    {
        _accounts.Remember(Ann);
        await Users.Domain.ChangeAsync(now => now!.Record with { Sid = "S-1-5-21-7-8-9", FirstId = 800_000 }, default);

        Assert.That(await _accounts.FindAsync("ann", default) ?? _accounts.Recall(Ann.Id), Is.Null);
    }

    [Test]
    public void Absent_accounts_make_room_first()
    {
        var cache = new AnswerCache<int, string>(Time, 2);
        foreach (var key in Enumerable.Range(0, 10)) cache.Set(key, key == 0 ? "kept" : null);

        Assert.That((cache.Find(0).Value, cache.Find(8).IsFresh, cache.Find(9).IsFresh), Is.EqualTo(("kept", false, true)));
    }

    [TestCase("ANN")]
    [TestCase("401104")]
    [TestCase("S-1-5-21-1-2-3-1200")]
    public async Task A_block_needs_no_controller(string name)
    {
        GoAway();
        await Blocks.BlockAsync(name, default);
        Assert.That(await AdmitsAsync(Record.Keys!.Current), Is.False);

        await Blocks.UnblockAsync(name, default);
        Assert.That(await AdmitsAsync(Record.Keys!.Current));
        await Assert.ThatAsync(() => Blocks.UnblockAsync(name, default), Fails.With(ErrorCode.NotFound));
    }

    [Test]
    public async Task A_group_that_was_blocked_by_name_counts_when_a_controller_answers()
    {
        GoAway();
        await Blocks.BlockAsync("staff", default);
        Answer(Entry("staff", 1200, "-2147483646"));
        await Blocks.ResolveAsync(default);

        Assert.That((await AdmitsAsync(Record.Keys!.Current), Record.BlockedNames.Count), Is.EqualTo((false, 0)));
    }

    [Test]
    public async Task A_deleted_user_who_has_logged_on_can_be_blocked_but_a_mistyped_name_cannot()
    {
        _accounts.Remember(Ann);
        Answer();
        await Blocks.BlockAsync("ann", default);

        Assert.That(Record.Blocked.Single(), Is.EqualTo(Ann));
        await Assert.ThatAsync(() => Blocks.BlockAsync("anne", default), Fails.With(ErrorCode.NotFound));
    }

    Task<List<LdapEntry>> IDirectoryLink.SearchAsync(DomainRecord domain, LdapSearch search)
    {
        _searches++;
        _isOfPrincipal = LdapRequests.Search(1, search with { Attributes = [] }).AsSpan().IndexOf("userPrincipalName"u8) >= 0;
        return _answer();
    }

    private static LdapEntry Entry(string name, uint rid, string groupType = "", string principal = "") => new(name, new Dictionary<string, byte[]>
    {
        ["sAMAccountName"] = Encoding.UTF8.GetBytes(name),
        ["userPrincipalName"] = Encoding.UTF8.GetBytes(principal),
        ["objectSid"] = TestRealm.Ids.Domain.With(rid).ToBytes(),
        ["groupType"] = Encoding.UTF8.GetBytes(groupType),
    }.ToLookup(pair => pair.Key, pair => pair.Value));

    private void Answer(params LdapEntry[] entries) => _answer = () => Task.FromResult(entries.ToList());

    private void GoAway() => _answer = () => throw new DomainUnavailableException("away");
}
