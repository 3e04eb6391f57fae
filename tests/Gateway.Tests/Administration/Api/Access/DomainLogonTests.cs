using Gateway.Administration.Api.Access;
using Gateway.FileSystem;
using Gateway.FileSystem.Security;
using Gateway.Identity.Users;
using Gateway.Identity.Users.Domains;
using Gateway.Tests.Identity.Kerberos;
using Gateway.Tests.Identity.Users;

namespace Gateway.Tests.Administration.Api.Access;

/// <summary>Users of the domain in the console.</summary>
public sealed class DomainLogonTests : JoinedFixture
{
    [Test]
    public async Task Nobody_has_a_role_until_it_is_given_and_its_loss_ends_the_session()
    {
        Accounts.AddUser("ann", Accounts.AddGroup("it"));
        await AddPersonAsync("ann", "administrator");
        Assert.That(await StatusAsync("GET users", null, await LogOnAsync(@"corp\ANN")), Is.EqualTo(403));

        await GiveAsync("ann", "viewer");
        await RunAsync("domain role set it@corp.test --role operator");
        Assert.That(await RunAsync("domain role show IT@corp.test"), Does.Contain(@"CORP\it").And.Contain("operator"));
        var token = await LogOnAsync("ann@corp.test");
        Assert.That($"{(await AskAsync("GET session", null, token))["role"]}", Is.EqualTo("operator"));

        Accounts.IsAway = true;
        await AskAsync("DELETE domain/roles?name=it@corp.test");
        Assert.That($"{(await AskAsync("GET session", null, token))["role"]}", Is.EqualTo("viewer"));
        await AskAsync("DELETE domain/roles?name=CORP%5Cann");
        Assert.That(await StatusAsync("GET session", null, token), Is.EqualTo(401));
    }

    [Test]
    public async Task A_role_and_a_second_factor_follow_the_account_and_not_its_name()
    {
        var uid = Accounts.AddUser("chief");
        await GiveAsync("chief", "administrator");
        await AskAsync("PUT settings/second-factor", new { requiredFor = "administrators" });
        var token = await LogOnAsync("chief@corp.test");
        Assert.That(await StatusAsync("GET users", null, token), Is.EqualTo(403));

        var key = $"{(await AskAsync("POST account/keys", null, token))["key"]}";
        var next = await AskAsync("PUT account/second-factor", new { password = Password, key, otp = AuthenticatorApp.CodeOf(key) }, token);
        Assert.That((await StatusAsync("GET tokens", null, $"{next["token"]}"), await StatusAsync("GET session", null, token)), Is.EqualTo((200, 401)));
        await AskAsync("PUT settings/second-factor", new { requiredFor = "off" });

        Accounts.Rename(uid, "boss");
        Accounts.AddUser("chief");
        var logon = new { name = @"CORP\boss", password = Password, otp = AuthenticatorApp.CodeOf(key, 1) };
        Assert.That(await StatusAsync("GET users", null, await LogOnAsync("chief@corp.test")), Is.EqualTo(403));
        Assert.That(await StatusAsync("POST session", logon with { otp = "" }, ""), Is.EqualTo(401));
        Assert.That($"{(await AskAsync("POST session", logon, ""))["role"]}", Is.EqualTo("administrator"));
        Assert.That(await StatusAsync("POST session", logon, ""), Is.EqualTo(401), "a code works once");

        await RunAsync(@"user unenrol CORP\boss");
        Assert.That(await StatusAsync("POST session", logon with { otp = "" }, ""), Is.EqualTo(200));
    }

    [TestCase("block")]
    [TestCase("leave")]
    [TestCase("another domain with the same ids")]
    public async Task A_session_ends_with_its_ticket_and_at(string change)
    {
        var group = Accounts.AddGroup("temps");
        Accounts.AddUser("tim", group);
        var token = await LogOnAsync("tim@corp.test");
        Assert.That((DateTimeOffset)(await AskAsync("GET session", null, token))["expires"]!, Is.EqualTo(Accounts.TicketEnd));

        await Parts.Users.Domain.ChangeAsync(
            known => change switch
            {
                "block" => known!.Record with { Blocked = [new DomainAccount("temps", group, IsGroup: true)] },
                "leave" => known!.Record with { Keytab = null },
                _ => known!.Record with { Sid = "S-1-5-21-7-8-9" },
            },
            default);
        Assert.That(await StatusAsync("GET session", null, token), Is.EqualTo(401));
    }

    [Test]
    public async Task Refusals_say_what_to_do_and_all_forms_of_a_name_count_as_one()
    {
        Accounts.AddUser("rita");
        Assert.That(await (await SendAsync("POST session", new { name = "rita", password = Password }, "")).Content.ReadAsStringAsync(), Does.Contain("NAME@corp.test"));
        foreach (var (name, password) in new[] { ("rita@corp.test", "wrong"), (@"corp.test\rita", ""), (@"OTHER\rita", Password) })
            Assert.That(await StatusAsync("POST session", new { name, password }, ""), Is.EqualTo(401), name);
        Assert.That((await AskAsync("GET audit?user=rita@corp.test"))["items"]!.AsArray().Select(one => $"{one!["result"]}"), Is.EqualTo(new[] { "denied", "denied" }));

        var token = await LogOnAsync("rita@corp.test");
        Assert.That(await StatusAsync("PUT account/password", new { password = Password, newPassword = Password }, token), Is.EqualTo(409));
        Accounts.IsAway = true;
        Assert.That(await StatusAsync("POST session", new { name = "rita@corp.test", password = Password }, ""), Is.EqualTo(503));
        Assert.That(await StatusAsync("GET account/folders", null, token), Is.EqualTo(200));
    }

    [Test]
    public async Task The_most_groups_fit_into_a_token_that_another_gateway_forwards()
    {
        uint[] groups = [.. Enumerable.Range(1, Caller.GroupsMax - 1).Select(at => TestRealm.Ids.First + 5000 + (uint)(at * 190))];
        Accounts.AddUser("busy", groups);
        await RunAsync($"share add last --write group:{groups[^1]}");
        var (token, seal) = (await LogOnAsync("busy@corp.test"), new TokenSeal(Secret, TimeProvider.System));
        foreach (var one in new[] { token, seal.SealBriefly(seal.Open(token)! with { IsForwarded = true }) })
            Assert.That(await StatusAsync("GET volumes/files/entries?path=/last", null, one), Is.EqualTo(200));
    }

    [Test]
    public void Groups_of_other_domains_survive_in_a_token()
    {
        Sid[] others = [Sid.Parse("S-1-5-21-9-9-9-4294967295"), Sid.Parse("S-1-5-21-8-8-8-7"), Sid.Parse("S-1-5-21-9-9-9-1")];
        var user = PackedIds.Unpack("", PackedIds.Pack(AuthenticatedUser.Anonymous with { Groups = [9, 3], OtherSids = others }));
        Assert.That(user.OtherSids, Is.EquivalentTo(others));
        Assert.That(user.Groups, Is.EquivalentTo(new[] { 3u, 9u }));
    }

    private async Task GiveAsync(string name, string role) => await AskAsync($"PUT domain/roles?name={name}@corp.test", new { role });
}
