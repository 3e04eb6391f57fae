using Gateway.Administration.Api.Access;
using Gateway.Cluster.Records;
using Gateway.Identity.Users;

namespace Gateway.Tests.Administration.Api.Access;

/// <summary>What becomes of the sessions and tokens of people who leave, or come back.</summary>
public sealed class LeaverTests : JoinedFixture
{
    [OneTimeSetUp]
    public Task KeepAnAdministratorAsync() => AskAsync("PATCH users/nas", new { role = "administrator" });

    [Test]
    public async Task Sessions_and_tokens_end_for_good_with([Values("removal", "disabling", "demotion")] string name)
    {
        var session = await AddPersonAsync(name, "administrator");
        var token = await MakeTokenAsync($"{name}1", session);
        string[] all = [session, token, await MakeTokenAsync($"{name}2", token)];
        Assert.That(await RunAsync("token list"), Does.Match($@"{name}2 .* {name}\b"));

        var uid = (await Parts.Users.FindAsync(name, default))!.Uid;
        await (name == "removal" ? Parts.Users.RemoveAsync(name, default) : Parts.Users.ChangeAsync(name, name == "disabling" ? new(Disabled: true) : new(Role: Role.None), default));
        if (name == "removal") await Parts.Users.AddAsync(new NewUser(name, Password) { Uid = uid, Role = Role.Administrator }, default);
        else await Parts.Users.ChangeAsync(name, new(Role: Role.Administrator, Disabled: false), default);

        foreach (var one in all) Assert.That(await StatusAsync("GET users", null, one), Is.EqualTo(401));
        await UntilAsync(() => Task.FromResult(!Parts.Administration.Known.Tokens.Keys.Any(one => one.StartsWith(name))));
        Assert.That(await StatusAsync("GET tokens", null, await MakeTokenAsync($"{name}1", await LogOnAsync(name))), Is.EqualTo(200));
    }

    [Test]
    public async Task A_token_has_at_most_the_role_of_its_maker_and_outlasts_a_password()
    {
        var token = await MakeTokenAsync("capped", await AddPersonAsync("cap", "administrator"));
        await AskAsync("PATCH users/cap", new { role = "viewer", password = "another one" });
        Assert.That((await StatusAsync("GET users", null, token), await StatusAsync("GET tokens", null, token)), Is.EqualTo((200, 403)));

        await AskAsync("PUT settings/second-factor", new { requiredFor = "everybody" });
        Assert.That(await StatusAsync("GET users", null, token), Is.EqualTo(403));
        await AskAsync("PUT settings/second-factor", new { requiredFor = "off" });
        Assert.That(await StatusAsync("GET users", null, token), Is.EqualTo(200));
    }

    [Test]
    public async Task Tokens_of_earlier_versions_and_of_the_machine_stay_and_are_named([Values("remove", "disable")] string verb)
    {
        var record = new TokenRecord(TokenSeal.NewId(), Role.Administrator, TimeProvider.System.GetUtcNow().AddDays(1));
        await Parts.Administration.ChangeAsync(known => known with { Tokens = known.Tokens.Clear().Add("old", record) }, default);
        var old = new TokenSeal(Secret, TimeProvider.System).Seal(new ApiIdentity(IdentityKind.Script, "old", record.Role) { Id = record.Id, Expires = record.Expires });
        string[] staying = [old, await MakeTokenAsync("child", old), await MakeTokenAsync("local", null)];
        await MakeTokenAsync("own", await AddPersonAsync(verb, "administrator"));
        Assert.That(await RunAsync("token list"), Does.Match("child .* script:old").And.Match("local .* machine:test").And.Match("old .* unknown"));

        Assert.That(await RunAsync($"user {verb} {verb.ToUpperInvariant()}"), Does.Contain("have ended: own\n").And.Contain("no user: child, local, old\n"));
        foreach (var one in staying) Assert.That(await StatusAsync("GET tokens", null, one), Is.EqualTo(200));
        Assert.That((await AskAsync("GET tokens")).AsArray().Select(one => $"{one!["name"]}"), Is.EqualTo(["child", "local", "old"]));
    }

    [Test]
    public async Task Those_of_an_account_of_the_domain_end_for_good_with([Values("block", "group-block", "role", "disabled")] string name)
    {
        var (uid, _) = await AddDomainAdministratorAsync(name);
        var session = await LogOnAsync($"{name}@corp.test");
        string[] all = [session, await MakeTokenAsync(name, session)];
        var blocked = name == "block" ? uid : uid - 1;

        await (name switch
        {
            "role" => RunAsync($"domain role remove {name}s@corp.test"),
            "disabled" => ChangeInDomainAsync(() => Accounts.Disable(uid)),
            _ => Parts.Users.Domain.ChangeAsync(known => known!.Record with { Blocked = [new($@"CORP\{blocked}", blocked, name != "block")] }, default).AsTask(),
        });
        foreach (var one in all) Assert.That(await StatusAsync("GET users", null, one), Is.EqualTo(401));

        if (name == "disabled") await UntilAsync(() => Task.FromResult(Parts.Users.Domain.Newest!.Record.Cutoffs!.Any(one => one.Id == uid)));
        await (name switch
        {
            "role" => RunAsync($"domain role set {name}s@corp.test --role administrator"),
            "disabled" => ChangeInDomainAsync(() => Accounts.Enable(uid)),
            _ => RunAsync($"domain unblock {blocked}"),
        });
        foreach (var one in all) Assert.That(await StatusAsync("GET users", null, one), Is.EqualTo(401));
        Assert.That(await StatusAsync("GET tokens", null, await MakeTokenAsync(name, await LogOnAsync($"{name}@corp.test"))), Is.EqualTo(200));
    }

    [Test]
    public async Task Leaving_a_group_of_the_domain_ends_its_role_and_its_files()
    {
        var (uid, role) = await AddDomainAdministratorAsync("mover");
        var team = Accounts.AddGroup("team");
        Accounts.SetUser(uid, "mover", team);
        await RunAsync("share add Team --write team@corp.test");
        var plain = await LogOnAsync("mover@corp.test");
        Assert.That(await StatusAsync("GET volumes/files/entries?path=/Team", null, plain), Is.EqualTo(200));

        await ChangeInDomainAsync(() => Accounts.SetUser(uid, "mover", role));
        var session = await LogOnAsync("mover@corp.test");
        var token = await MakeTokenAsync("moved", session);
        await ChangeInDomainAsync(() => Accounts.SetUser(uid, "mover"));

        Assert.That(await StatusAsync("GET volumes/files/entries?path=/Team", null, plain), Is.EqualTo(403).Or.EqualTo(404));
        Assert.That((await StatusAsync("GET users", null, session), await StatusAsync("GET users", null, token)), Is.EqualTo((401, 401)));
    }

    [Test]
    public async Task A_token_of_the_domain_outlasts_an_outage_and_a_move_of_the_role()
    {
        await AddDomainAdministratorAsync("stayer");
        var token = await MakeTokenAsync("lasting", await LogOnAsync("stayer@corp.test"));
        await RunAsync("domain role set stayer@corp.test --role administrator");
        await RunAsync("domain role remove stayers@corp.test");
        await ChangeInDomainAsync(() => Accounts.IsAway = true);

        Assert.That(await StatusAsync("GET tokens", null, token), Is.EqualTo(200));
    }

    [Test]
    public async Task Explain_knows_a_disabled_account()
    {
        var uid = Accounts.AddUser("gone");
        await RunAsync("share add Open --read everyone");
        var before = await RunAsync("permission explain /Open gone@corp.test");
        Accounts.Disable(uid);

        Assert.That((before.Contains("cannot log on"), (await RunAsync("permission explain /Open gone@corp.test")).Contains("cannot log on")), Is.EqualTo((false, true)));
    }

    private async Task<(uint Uid, uint Group)> AddDomainAdministratorAsync(string name)
    {
        var group = Accounts.AddGroup($"{name}s");
        var uid = Accounts.AddUser(name, group);
        await RunAsync($"domain role set {name}s@corp.test --role administrator");
        return (uid, group);
    }

    // The first round may join a question that was asked before the change.
    private async Task ChangeInDomainAsync(Action change)
    {
        change();
        await Parts.Users.Standings.RefreshAllAsync(default);
        await Parts.Users.Standings.RefreshAllAsync(default);
    }

    private async Task<string> MakeTokenAsync(string name, string? by) => $"{(await AskAsync("POST tokens", new { name, role = "administrator" }, by))["token"]}";
}
