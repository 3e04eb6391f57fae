using System.Text;
using Gateway.FileSystem;
using Gateway.FileSystem.Security;
using Gateway.Identity.Users.Domains;
using Gateway.Tests.Administration.Api;
using Gateway.Tests.Identity.Kerberos;

namespace Gateway.Tests.Cli;

/// <summary>Users and groups of the domain in the commands that take those of the cluster.</summary>
public sealed class DomainAccountTests : JoinedFixture
{
    [Test]
    public async Task A_group_gets_a_share_and_its_members_lose_their_files_with_the_right_to_write()
    {
        var sales = Accounts.AddGroup("sales");
        var (ann, bob) = (Accounts.AddUser("ann", sales), Accounts.AddUser("bob", sales, Accounts.AddGroup("heads")));
        Accounts.AddUser("eve");
        Assert.That(await RunAsync(@"share add deals --write corp\SALES,heads@corp.test"), Does.Contain(@"write: CORP\sales, CORP\heads"));
        Assert.That(await RunAsync("permission explain /deals ann@corp.test"), Does.Contain(@"CORP\ann is in the group CORP\sales, which may write"));
        Assert.That(await StatusAsync("GET volumes/files/entries?path=/deals", null, await LogOnAsync("eve@corp.test")), Is.EqualTo(403));

        await MakeAsync("deals", "a", new Caller(ann, sales));
        await MakeAsync("deals", "b", new Caller(bob, sales));
        Accounts.IsAway = true;
        Assert.That(await StatusAsync("PATCH volumes/files/permissions?path=/deals", new { read = new[] { $"group:{sales}" }, recursive = true }), Is.EqualTo(503));

        Accounts.IsAway = false;
        await RunAsync("share set deals --read sales@corp.test");
        Accounts.Forget();
        var entries = await AskAsync("GET volumes/files/entries?path=/deals", null, await LogOnAsync("ann@corp.test"));
        Assert.That(entries["items"]!.AsArray().Select(one => $"{one!["owner"]}"), Is.EqualTo(new[] { "root", @"CORP\bob" }));
    }

    [Test]
    public async Task The_rule_for_computers_applies_to_running_sessions_and_to_no_user()
    {
        Accounts.AddUser("WS1$", Accounts.AddGroup("desks"));
        Accounts.AddUser("uma");
        await RunAsync("share add wide --read everyone --write nas");
        await RunAsync("share add setup --read desks@corp.test");
        var (computer, user) = (await LogOnAsync("WS1$@corp.test"), await LogOnAsync("uma@corp.test"));
        Assert.That((bool)(await AskAsync("GET domain"))["computersAreEveryone"]!);

        foreach (var (rule, status) in new[] { ("everyone", 200), ("named", 403), ("everyone", 200) })
        {
            await RunAsync($"domain computers {rule}");
            foreach (var path in new[] { "/", "/wide" })
            {
                Assert.That(await StatusAsync($"GET volumes/files/entries?path={path}", null, computer), Is.EqualTo(status), path);
                Assert.That(await StatusAsync($"GET volumes/files/entries?path={path}", null, user), Is.EqualTo(200), path);
            }

            Assert.That(await StatusAsync("GET volumes/files/entries?path=/setup", null, computer), Is.EqualTo(200));
        }
    }

    [TestCase("permission set / --write kim", @"did you mean 'CORP\kim'?")]
    [TestCase("permission set / --owner CORPkim", @"the shell has removed a backslash: write 'CORP\kim'")]
    [TestCase(@"permission set / --write OTHER\kim", "only accounts of CORP")]
    [TestCase("quota set user kim --hard 1G", @"did you mean 'CORP\kim'?")]
    [TestCase("quota set group kim@corp.test --hard 1G", @"CORP\kim is no group")]
    [TestCase(@"user set CORP\kim --role viewer", "nasgate domain role")]
    [TestCase("user set kim@corp.test --role viewer", "nasgate domain role set")]
    [TestCase("user disable kim", @"nasgate domain block 'CORP\kim'")]
    [TestCase("user disable kim@corp.test", @"nasgate domain block 'CORP\kim'")]
    [TestCase("user add kim@corp.test --password-stdin", "is a name of the domain")]
    [TestCase("user add other --uid 400000 --password-stdin", "reserved for the accounts of a domain")]
    [TestCase("user set nas --groups 599999", "reserved")]
    [TestCase("group add other --gid 400513", "reserved")]
    public async Task A_mistake_is_explained(string command, string error)
    {
        Accounts.AddUser("kim");
        await RunAsync(command, Password, code: 1);
        Assert.That(Errors, Does.Contain(error));
    }

    [Test]
    public async Task A_Windows_ACL_is_shown_and_changed_by_name()
    {
        var sid = TestRealm.Ids.SidOf(Accounts.AddGroup("legal"))!;
        var descriptor = new SecurityDescriptor { Dacl = new(new AccessControlEntry(AceType.AccessAllowed, 0, AccessMask.FileAll, sid)) };
        await Parts.Server.Find("files")!.Security.SetDescriptorAsync(await MakeAsync("", "cases", Caller.Root), descriptor, Caller.Root);

        Accounts.IsAway = true;
        Assert.That(await RunAsync("permission show /cases"), Does.Contain($"allow {sid}"));
        Accounts.IsAway = false;
        Assert.That(await RunAsync("permission show /cases"), Does.Contain("write: CORP\\legal\n").And.Contain(@"allow CORP\legal"));
        await RunAsync("permission set /cases --remove legal@corp.test");
        Assert.That(await RunAsync("permission show /cases"), Does.Not.Contain("legal"));
    }

    [Test]
    public async Task Quotas_and_the_audit_trail_have_names_that_were_not_cached()
    {
        var uid = Accounts.AddUser("quinn");
        await MakeAsync("", "q", new Caller(uid, TeamGroup.Gid) { Origin = new Origin("NFS", null, "") });
        Assert.That(await RunAsync("audit --user quinn@corp.test"), Does.Contain(@"CORP\quinn"));
        await RunAsync("audit --user quinn");
        Assert.That(Errors, Does.Contain(@"--user 'CORP\quinn'"));

        await RunAsync("quota set user quinn@corp.test --hard 1G");
        Accounts.Forget();
        Assert.That(await RunAsync("quota list"), Does.Contain(@"CORP\quinn"));
        foreach (var name in new[] { "QUINN@corp.test", $"{uid}" }) Assert.That(await RunAsync($"quota show user {name}"), Does.Contain(@"CORP\quinn"));
    }

    [Test]
    public async Task A_home_folder_is_made_at_first_use_and_belongs_to_one_account()
    {
        await AddPersonAsync("hal", "none");
        await RunAsync("homes on --quota 1M");
        Accounts.AddUser("Hal");
        Accounts.AddUser("ws1$");
        Assert.That(await ListHomesAsync("hal"), Is.EqualTo(new[] { "/homes/hal@corp.test" }));
        Assert.That(await ListHomesAsync("ws1$"), Is.Empty);

        await RunAsync("homes on --quota 2M");
        await UntilAsync(async () => (await RunAsync("quota show directory /homes/hal@corp.test --json")).Contains($"{2 << 20}"));
        await RunAsync("permission set /homes/hal@corp.test --read everyone");
        Accounts.AddUser("hal");
        Assert.That(await ListHomesAsync("hal"), Is.Empty);
    }

    [Test]
    public async Task Only_the_members_of_a_group_restore_what_was_deleted_in_its_share()
    {
        var team = Accounts.AddGroup("team");
        Accounts.AddUser("stranger");
        await RunAsync("share add plans --write team@corp.test");
        await MakeAsync("plans", "old", new Caller(Accounts.AddUser("ria", team), team));
        await RunAsync("snapshot add before");
        await RunAsync("file remove /plans/old");

        foreach (var (name, status) in new[] { ("stranger", 403), ("ria", 200) })
        {
            var token = await LogOnAsync($"{name}@corp.test");
            Assert.That(await StatusAsync("GET volumes/files/deleted?path=/plans", null, token), Is.EqualTo(status));
            Assert.That(await StatusAsync("POST volumes/files/restore", new { path = "/plans/old", at = "before" }, token), Is.EqualTo(status));
        }

        Assert.That(await RunAsync("permission show /plans/old"), Does.Contain(@"owner CORP\ria"));
    }

    [TestCase("krb5", "no access")]
    [TestCase("sys,krb5", "read")]
    public async Task A_blocked_user_is_left_only_exports_that_need_no_ticket(string security, string access)
    {
        var blocked = new DomainAccount("gone", Accounts.AddUser("gone"), IsGroup: false);
        await Parts.Users.Domain.ChangeAsync(known => known!.Record with { Blocked = [blocked] }, default);
        await RunAsync($"export set /files --security {security}");
        await UntilAsync(() => Task.FromResult(Parts.Options.Exports.Any(export => export.Protection().FlavorText == security)));
        Assert.That(await RunAsync("permission explain / gone@corp.test"), Does.Contain("share files: no access").And.Contain($"over NFS: {access}"));
    }

    private async Task<IEnumerable<string>> ListHomesAsync(string name) =>
        (await AskAsync("GET account/folders", null, await LogOnAsync($@"CORP\{name}")))["items"]![0]!["folders"]!.AsArray()
            .Select(one => $"{one!["path"]}").Where(path => path.Contains("homes"));

    private async Task<InodeId> MakeAsync(string directory, string name, Caller caller)
    {
        var tree = Parts.Server.Find("files")!;
        var above = await tree.Paths.WalkAsync(tree.Root, [.. PathNames.Split(directory)], NameMatch.Exact, null);
        var made = await tree.Inodes.MakeDirectoryAsync(above.Attributes.Inode, Encoding.UTF8.GetBytes(name), new AttributeChanges { Mode = 0x1FF }, caller);
        Assert.That(made.Status, Is.EqualTo(FileStatus.Ok));
        return made.Inode.After!.Value.Inode;
    }
}
