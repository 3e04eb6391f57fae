using System.Text.RegularExpressions;
using Gateway.Protocol.Smb2;
using Gateway.SmbClient;

namespace Gateway.Tests.Cli;

/// <summary>Shares with people, permissions, home folders and guests: set by commands, and tried over SMB.</summary>
public sealed class PermissionCommandsTests : OfficeFixture
{
    [Test]
    public async Task A_share_obeys_its_people_also_through_the_whole_volume()
    {
        Assert.That(await RunAsync("share add Offers --write sales --read auditors"), Does.Contain("write: sales").And.Contain("read: auditors"));
        using (var ann = Open("ann", "Offers")) ann.WriteAll("f", "x"u8);

        foreach (var (share, path) in new[] { ("Offers", "f"), ("files", @"Offers\f") })
            Assert.That(Try(share, path), Is.EqualTo("ann write, bob write, carl read, dora none"), share);
        Assert.That(await RunAsync("permission explain /Offers/f carl"), Does.Contain("may only read").And.Contain("group auditors"));
        Assert.That(await RunAsync("permission explain /Offers/f dora"), Does.Contain("/Offers cannot be entered: the ACL has neither dora"));

        await RunAsync("share set Offers --deny bob --write dora --remove auditors");
        Assert.That(Try("Offers", "f"), Is.EqualTo("ann write, bob none, carl none, dora write"));
    }

    [Test]
    public async Task Only_writers_bring_back_a_file_of_a_share()
    {
        await RunAsync("share add Books --write sales --read auditors");
        using (var ann = Open("ann", "Books")) ann.WriteAll("f", "x"u8);
        await RunAsync("snapshot add books");
        await RunAsync("file remove /Books/f");

        var restore = new { path = "/Books/f", at = "books" };
        foreach (var other in new[] { "carl", "dora" }) Assert.That(await StatusAsync("POST volumes/files/restore", restore, await LogOnAsync(other)), Is.EqualTo(403), other);
        await AskAsync("POST volumes/files/restore", restore, await LogOnAsync("bob"));
        Assert.That(Try("Books", "f"), Is.EqualTo("ann write, bob write, carl read, dora none"));

        // A writer must not bring back the list from before a restriction.
        await RunAsync("share set Books --remove auditors");
        await AskAsync("POST volumes/files/restore", restore with { path = "/Books" }, await LogOnAsync("bob"));
        Assert.That(Try("Books", "f"), Is.EqualTo("ann write, bob write, carl none, dora none"));
    }

    [Test]
    public async Task Mistakes_change_nothing()
    {
        await RunAsync("file mkdir /Used");
        await AskAsync("PUT volumes/files/content?path=/Used/f", new StringContent("x"));
        await RunAsync("snapshot add used");
        (string Line, int Code, string Text)[] mistakes =
        [
            ("share add A --write sale", 1, "did you mean 'sales'"), ("share add A --write ann,", 2, "a name is empty"),
            ("share add A --write ann --read ann", 1, "named twice"), ("share add A --write ann --directory /", 1, "not for the whole volume"),
            ("share add A --guests read --options encrypt", 1, "no key"), ("share add A --write ann --quota 1G", 1, "no folder for each"),
            ("share add used --write ann", 1, "--directory Used"), ("share set files --write ann", 2, "whole volume"),
            ("permission set /Used --deny sales", 1, "only users can be denied"), ("permission set /Used", 1, "nothing to change"),
            ("permission set /Used --write 1000", 1, "user:1000"), ("permission remove /Used ann,", 1, "a name is empty"),
            ("permission restore /Used --at used --only ,", 1, "a name is empty"),
        ];
        foreach (var (line, code, text) in mistakes)
        {
            await RunAsync(line, code: code);
            Assert.That(Errors, Does.Contain(text), line);
        }

        Assert.That(await RunAsync("file list /"), Does.Not.Contain(" A/"));
        Assert.That(await RunAsync("permission show /Used"), Does.Contain("write: group:100"));
    }

    [Test]
    public async Task A_tree_keeps_what_is_private_and_other_shares_and_is_undone()
    {
        await RunAsync("share add Tree --write sales");
        await RunAsync("file mkdir /Tree/secret");
        foreach (var file in new[] { "f", "secret/f" }) await AskAsync($"PUT volumes/files/content?path=/Tree/{file}", new StringContent("x"));
        await RunAsync("permission set /Tree/secret --write ann --read bob --replace --recursive");
        await RunAsync("share add Inner --directory Tree/inner --write sales");

        var said = await RunAsync("permission set /Tree --write dora --remove bob --recursive");
        Assert.That(said, Does.Contain("kept /Tree/secret: it has its own ACL").And.Contain("kept /Tree/inner: it is another share"));
        Assert.That(Try("Tree", "f"), Is.EqualTo("ann write, bob write, carl none, dora write"));
        Assert.That(Try("Tree", @"secret\f"), Is.EqualTo("ann write, bob none, carl none, dora none"));
        using (var ann = Open("ann", "Tree")) ann.WriteAll("later", "y"u8);

        await RunAsync(Regex.Match(said, @"Undo: nasgate (.*--recursive)").Groups[1].Value);
        Assert.That(Try("Tree", "later"), Is.EqualTo("ann write, bob write, carl none, dora none"));
        Assert.That(Try("Tree", @"secret\f"), Is.EqualTo("ann write, bob read, carl none, dora none"));
    }

    [Test]
    public async Task Whoever_may_no_longer_write_is_no_longer_an_owner()
    {
        await RunAsync("share add Staff --write sales");
        using (var bob = Open("bob", "Staff"))
        {
            bob.CloseFile(bob.CreateFile("hr", disposition: 2, options: 1));
            foreach (var file in new[] { @"hr\f", "own" }) bob.WriteAll(file, "x"u8);
        }

        var said = await RunAsync("permission set /Staff/hr --remove sales --write ann --recursive");
        Assert.That(Try("Staff", @"hr\f"), Is.EqualTo("ann write, bob none, carl none, dora none"));
        await RunAsync(Regex.Match(said, "Undo: nasgate (.*--recursive)").Groups[1].Value);
        Assert.That(await RunAsync("permission show /Staff/hr/f"), Does.Contain("owner bob").And.EndWith("write: sales"));

        said = await RunAsync("share set Staff --read bob --write dora");
        using (var dora = Open("dora", "Staff")) dora.WriteAll("later", "x"u8);
        Assert.That(Try("Staff", "own"), Is.EqualTo("ann write, bob read, carl none, dora write"));
        await RunAsync(Regex.Match(said, "Undo: nasgate (.*--recursive)").Groups[1].Value);
        Assert.That(await RunAsync("permission show /Staff/later"), Does.Contain("owner root").And.EndWith("write: sales"));
    }

    [Test]
    public async Task An_undo_keeps_later_restrictions()
    {
        await RunAsync("share add Ledger --write sales --read auditors");
        await AskAsync("PUT volumes/files/content?path=/Ledger/old", new StringContent("x"));
        var said = await RunAsync("share set Ledger --write dora");
        await RunAsync("file mkdir /Ledger/bonus");
        foreach (var file in new[] { "new", "bonus/f" }) await AskAsync($"PUT volumes/files/content?path=/Ledger/{file}", new StringContent("x"));
        await RunAsync("permission set /Ledger/bonus --write ann --replace --recursive");
        await RunAsync("permission set /Ledger/old --deny carl");

        var undo = Regex.Match(said, @"Undo: nasgate (.*) --only dora --recursive").Groups[1].Value;
        await RunAsync($"{undo} --only dora --recursive");
        Assert.That(await RunAsync("permission show /Ledger/new") + await RunAsync("permission show /Ledger/old"), Does.Not.Contain("dora").And.Contain("denied: carl"));
        Assert.That(Try("Ledger", @"bonus\f"), Is.EqualTo("ann write, bob none, carl none, dora none"));

        Assert.That(await RunAsync($"{undo} --recursive"), Does.Contain("kept /Ledger/bonus"));
        Assert.That(Try("Ledger", @"bonus\f"), Is.EqualTo("ann write, bob none, carl none, dora none"));
        await RunAsync("share set Ledger --remove bob,auditors");
        Assert.That(Errors, Does.Contain("bob still has access"));

        await RunAsync("share add Bonus --directory Ledger/bonus --write dora");
        Assert.That(await RunAsync("permission explain /Ledger/bonus/f dora"), Does.StartWith("dora may read and write").And.Contain("over NFS: no access"));
    }

    [Test]
    public async Task Without_history_a_tree_is_changed_only_when_confirmed()
    {
        await RunAsync("volume add plain");
        await UntilAsync(async () => await StatusAsync("GET volumes/plain/files") == 200);
        await RunAsync("history off --volume plain");

        await RunAsync("permission set / --read ann --recursive --volume plain", code: 1);
        Assert.That(Errors, Does.Contain("cannot be undone"));
        Assert.That(await RunAsync("permission set / --read ann --recursive --yes --volume plain"), Does.Contain("ann").And.Not.Contain("Undo"));
    }

    [Test]
    public async Task Home_folders_are_private_limited_and_not_passed_on_with_a_name()
    {
        await RunAsync("homes on --quota 1M");
        using (var ann = Open("ann", "ann"))
        {
            ann.WriteAll("diary", "x"u8);
            Assert.That(() => ann.WriteAll("large", new byte[2 << 20]), Throws.TypeOf<SmbStatusException>());
        }

        Assert.That(Try("files", @"homes\ann\diary"), Is.EqualTo("ann write, bob none, carl none, dora none"));
        Assert.That(() => Open("bob", "ann"), Throws.TypeOf<SmbStatusException>());
        using (var bob = Open("bob", "files")) Assert.That(() => bob.WriteAll(@"homes\eve", "x"u8), Throws.TypeOf<SmbStatusException>());
        await RunAsync("permission set /homes --read bob --recursive", code: 1);

        var own = await AskAsync("GET account/folders", token: await LogOnAsync("ann"));
        Assert.That(own.ToJsonString(), Does.Contain("/homes/ann").And.Not.Contain("/homes\""));
        foreach (var route in new[] { "files", "entries", "usage", "archive" })
            Assert.That(await StatusAsync($"GET volumes/files/{route}?path=/homes/ann", token: await LogOnAsync("bob")), Is.EqualTo(403), route);

        await AskAsync("POST users", new { name = "eve", password = Password });
        await UntilAsync(async () => (await RunAsync("quota list")).Contains("/homes/eve"));
        await RunAsync("quota set directory /homes/ann --hard 5M");
        await RunAsync("homes on --quota 2M");
        await UntilAsync(async () => Regex.IsMatch(await RunAsync("quota list"), "/homes/eve.*2.0 MiB"));
        Assert.That(await RunAsync("quota list"), Does.Match("/homes/ann.*5.0 MiB"));

        await AskAsync("DELETE users/eve");
        await AskAsync("POST users", new { name = "eve", password = Password });
        Assert.That(() => Open("eve", "homes"), Throws.TypeOf<SmbStatusException>().With.Property("Status").EqualTo(NtStatus.AccessDenied));
        await RunAsync("permission set /homes/eve --owner eve --recursive");
        Open("eve", "homes").Dispose();

        Assert.That(await RunAsync("share set homes --options encrypt"), Does.Contain("peruser:quota=2M"));
        await RunAsync("homes off");
        Assert.That(await RunAsync("homes on"), Does.Contain("without a limit"));
        Assert.That(Try("files", @"homes\ann\diary"), Does.StartWith("ann write, bob none"));
    }

    [Test]
    public async Task Guests_get_only_the_shares_that_admit_them()
    {
        Assert.That(() => Open("guest", "files"), Throws.TypeOf<SmbStatusException>());
        await RunAsync("share add Media --write everyone --guests read");
        await AskAsync("PUT volumes/files/content?path=/Media/song", new StringContent("x"));
        Assert.That(Try("Media", "song", "guest"), Is.EqualTo("guest read"));
        Assert.That(() => Open("guest", "files"), Throws.TypeOf<SmbStatusException>());
        Assert.That(await RunAsync("permission explain /Media/song guests"), Does.Contain("share files: no access (the share admits no guests)"));

        await RunAsync("share set Media --guests write");
        await UntilAsync(() => Task.FromResult(Try("Media", "song", "guest") == "guest write"));
        await RunAsync("share set Media --guests none");
        await UntilAsync(() => Task.FromResult(Try("Media", "song", "guest") == "guest none"));
    }

    [Test]
    public async Task Nfs_is_chosen_for_named_computers()
    {
        Assert.That(await RunAsync("setting set nfs 10.0.0.5,10.0.0.6"), Does.Contain("this machine, 10.0.0.5, 10.0.0.6"));
        Assert.That(await RunAsync("export show /files"), Does.Contain("10.0.0.5,root_squash,secure").And.Not.Contain("192.168"));
        await RunAsync("setting set nfs 10.0.0.5,no_root_squash", code: 1);
        await RunAsync("setting set nfs off");
        Assert.That(await RunAsync("setting show nfs"), Does.StartWith("nfs is off"));
    }
}
