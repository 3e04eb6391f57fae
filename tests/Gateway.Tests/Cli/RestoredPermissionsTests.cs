using Gateway.Protocol.Nfs3;
using Gateway.Protocol.Smb2;
using Gateway.SmbClient;

namespace Gateway.Tests.Cli;

/// <summary>What was closed stays closed through a restore (ADR 45).</summary>
[Category("Slow")]
public sealed class RestoredPermissionsTests : OfficeFixture
{
    [TestCase("ann")]
    [TestCase("operator")]
    [TestCase("administrator")]
    public async Task A_restore_keeps_the_present_permissions(string who)
    {
        var share = $"P{who}";
        await RunAsync($"share add {share} --write ann,dora");
        using (var ann = Open("ann", share)) Array.ForEach(["changed", "deleted", "closed"], file => ann.WriteAll(file, "1"u8));
        await RunAsync($"snapshot add {share}");
        using (var ann = Open("ann", share)) Array.ForEach(["changed", "closed"], file => ann.WriteAll(file, "2"u8));
        await RunAsync($"file remove /{share}/deleted");
        await RunAsync($"share set {share} --read dora --write carl");
        await RunAsync($"permission set /{share}/closed --write ann --replace");

        if (who == "administrator") await RunAsync($"restore /{share} --at {share} --keep-permissions");
        else await AskAsync("POST volumes/files/restore", new { path = $"/{share}", at = share }, await (who == "ann" ? LogOnAsync(who) : AddPersonAsync("olga", who)));

        Assert.That(await RunAsync($"permission show /{share}/deleted"), Does.Contain("read: dora"));
        foreach (var file in new[] { "changed", "deleted" }) Assert.That(Try(share, file), Is.EqualTo("ann write, bob none, carl write, dora read"), file);
        Assert.That(Try(share, "closed"), Is.EqualTo("ann write, bob none, carl none, dora none"));
    }

    [Test]
    public async Task The_files_of_a_private_folder_stay_closed_in_a_new_one_of_its_name([Values("administrator", "ann")] string who, [Values] bool isRenamed)
    {
        var share = $"New{who}{isRenamed}";
        string[] files = [@"Payroll\f", @"Payroll\again", @"Payroll\May\f", @"Payroll\June\f", @"Open\f"];
        await RunAsync($"share add {share} --write sales");
        await PutAsync($"/{share}/Open/", $"/{share}/Payroll/", $"/{share}/Payroll/May/", $"/{share}/Payroll/June/");
        await PutAsync([.. files.Select(file => $"/{share}/{file.Replace('\\', '/')}")]);
        await RunAsync($"permission set /{share}/Payroll --write ann --replace --recursive");
        await RunAsync($"snapshot add {share}");
        string[] folders = [$"/{share}/Payroll", $"/{share}/Open"];
        foreach (var folder in folders) await RunAsync(isRenamed ? $"file move {folder} {folder}-old" : $"file remove {folder} --recursive");
        await PutAsync($"/{share}/Open/", $"/{share}/Payroll/", $"/{share}/Payroll/May/");
        await AskAsync($"PUT volumes/files/content?path=/{share}/Payroll/again", new StringContent("y"));

        foreach (var path in isRenamed ? folders : [$"/{share}"])
        {
            if (who == "administrator") await RunAsync($"restore {path} --at {share} --keep-permissions");
            else await AskAsync("POST volumes/files/restore", new { path, at = share }, await LogOnAsync(who));
        }

        await RunAsync($"share set {share} --read carl");

        Assert.That(files[..^1].Select(file => Try(share, file)), Is.All.EqualTo("ann write, bob none, carl none, dora none"));
        Assert.That(Try(share, files[^1]), Is.EqualTo("ann write, bob write, carl read, dora none"));
    }

    [Test]
    public async Task An_operator_does_not_open_a_file_that_was_moved_to_a_private_folder()
    {
        await RunAsync("share add Away --write sales");
        await PutAsync("/Away/f", "/Away/Payroll/");
        await RunAsync("permission set /Away/Payroll --write ann --replace --recursive");
        await RunAsync("snapshot add away");
        await RunAsync("file move /Away/f /Away/Payroll/f");

        await AskAsync("POST volumes/files/restore", new { path = "/Away/f", at = "away" }, await AddPersonAsync("otto", "operator"));
        await RunAsync("share set Away --read carl");

        Assert.That(Try("Away", "f"), Is.EqualTo("ann write, bob none, carl none, dora none"));
    }

    [TestCase("Shut", "ann", "ann write, bob none, carl none, dora none")]
    [TestCase("Widened", "ann,bob,dora", "ann write, bob write, carl none, dora none")]
    public async Task An_operator_does_not_open_a_private_file_that_has_a_new_owner(string share, string writers, string expected)
    {
        await RunAsync($"share add {share} --write sales,dora");
        using (var ann = Open("ann", share)) ann.WriteAll("pay", "secret"u8);
        await RunAsync($"permission set /{share}/pay --write ann,bob --replace");
        await RunAsync($"snapshot add {share}");
        await RunAsync($"file remove /{share}/pay");
        await PutAsync($"/{share}/pay");
        await RunAsync($"permission set /{share}/pay --write {writers} --replace --owner dora");

        await AskAsync("POST volumes/files/restore", new { path = $"/{share}/pay", at = share }, await AddPersonAsync($"op{share}", "operator"));

        Assert.That(Try(share, "pay"), Is.EqualTo(expected));
    }

    [Test]
    public async Task A_restriction_outlasts_the_deletion_of_what_had_taken_the_name(
        [Values("ann", "operator")] string who, [Values("D/pay", "D")] string closed, [Values("D/pay", "D")] string deleted)
    {
        var share = $"Gone{who}{closed.Length}{deleted.Length}";
        await RunAsync($"share add {share} --write sales");
        await PutAsync($"/{share}/D/", $"/{share}/D/pay");
        await RunAsync($"snapshot add {share}");
        await RunAsync($"file remove /{share}/{closed} --recursive");
        if (closed == "D") await PutAsync($"/{share}/D/");
        await PutAsync($"/{share}/D/pay");
        await RunAsync($"permission set /{share}/{closed} --write ann --replace --recursive");
        await RunAsync($"file remove /{share}/{deleted} --recursive");

        var token = who == "ann" ? await LogOnAsync(who) : await AddPersonAsync($"op{share}", who);
        await AskAsync("POST volumes/files/restore", new { path = $"/{share}/{deleted}", at = share }, token);
        await RunAsync($"share set {share} --read carl");

        Assert.That(Try(share, @"D\pay"), Is.EqualTo("ann write, bob none, carl none, dora none"));
    }

    [Test]
    public async Task An_operator_does_not_open_a_file_that_was_replaced_and_moved_to_a_private_folder()
    {
        await RunAsync("share add Replaced --write sales");
        await PutAsync("/Replaced/f", "/Replaced/Payroll/");
        await RunAsync("permission set /Replaced/Payroll --write ann --replace --recursive");
        await RunAsync("snapshot add replaced");
        await RunAsync("file remove /Replaced/f");
        await PutAsync("/Replaced/f");
        await RunAsync("file move /Replaced/f /Replaced/Payroll/f");

        await AskAsync("POST volumes/files/restore", new { path = "/Replaced/f", at = "replaced" }, await AddPersonAsync("opreplaced", "operator"));

        Assert.That(Try("Replaced", "f"), Is.EqualTo("ann write, bob none, carl none, dora none"));
    }

    [TestCase("D/f", "D/f", "644")]
    [TestCase("D/f", "D", "1777")]
    [TestCase("D", "D", "755")]
    [TestCase("D", "D", "1777")]
    public async Task Nobody_gets_to_replace_a_file_by_making_and_deleting_a_name(string taken, string guarded, string mode)
    {
        var share = $"Guarded{taken.Length}{mode}";
        await RunAsync($"share add {share} --write sales,dora");
        using var nfs = Mount();
        var folder = nfs.MkDir(nfs.Lookup(nfs.Root, share).Handle, "D", 0b111_111_111).Handle!.Value;
        var file = nfs.Create(folder, "f").Handle!.Value;
        nfs.SetAttributes(file, new Nfs3SetAttributes { Mode = 0b110_110_000, Size = 1 });
        nfs.SetAttributes(guarded == "D" ? folder : file, new Nfs3SetAttributes { Mode = Convert.ToUInt32(mode, 8) & ~7u });
        await RunAsync($"snapshot add {share}");
        await RunAsync($"file remove /{share}/{taken} --recursive");
        await PutAsync(taken == "D" ? $"/{share}/D/" : $"/{share}/D/f");
        await RunAsync($"permission set /{share}/{taken} --write ann,dora --replace --owner dora");
        await RunAsync($"file remove /{share}/{taken} --recursive");

        await RunAsync($"restore /{share}/{taken} --at {share} --keep-permissions");

        Assert.That(await RunAsync($"permission show /{share}/{taken}"), Does.Contain("read: ann, dora").And.Not.Match("(?i)owner.*dora"));
        Assert.That(Try(share, @"D\f", "bob"), Is.EqualTo("bob none"));
    }

    [TestCase("operator", false, "ann,dora")]
    [TestCase("operator", true, "ann,dora")]
    [TestCase("ann", true, "ann,bob,dora")]
    public async Task Nobody_gains_by_giving_their_file_the_name_of_a_private_one(string who, bool isDeleted, string writers)
    {
        var share = $"Taken{who}{isDeleted}";
        await RunAsync($"share add {share} --write sales,dora");
        await AskAsync($"PUT volumes/files/content?path=/{share}/pay", new StringContent("secret"));
        await RunAsync($"permission set /{share}/pay --write ann --read dora --replace");
        await RunAsync($"snapshot add {share}");
        await RunAsync($"file remove /{share}/pay");
        await PutAsync($"/{share}/pay");
        await RunAsync($"permission set /{share}/pay --write {writers} --replace --owner dora");
        if (isDeleted) await RunAsync($"file remove /{share}/pay");

        var token = who == "ann" ? await LogOnAsync(who) : await AddPersonAsync($"op{share}", who);
        await AskAsync("POST volumes/files/restore", new { path = $"/{share}/pay", at = share }, token);

        Assert.That(Try(share, "pay"), Is.EqualTo("ann write, bob none, carl none, dora read"));
    }

    [TestCase("Wider", "ann,bob,dora", "ann write, bob write, carl none, dora none")]
    [TestCase("Narrower", "ann", "ann write, bob none, carl none, dora none")]
    [TestCase("Other", "ann,dora", "ann write, bob none, carl none, dora none")]
    public async Task An_operator_does_not_open_a_private_file_through_another_of_its_owner(string share, string writers, string expected)
    {
        await RunAsync($"share add {share} --write sales,dora");
        using (var ann = Open("ann", share))
        {
            ann.WriteAll("pay", "secret"u8);
            ann.WriteAll("menu", "soup"u8);
        }

        await RunAsync($"permission set /{share}/pay --write ann,bob --replace");
        await RunAsync($"permission set /{share}/menu --write {writers} --replace");
        await RunAsync($"snapshot add {share}");
        await RunAsync($"file remove /{share}/pay");
        await RunAsync($"file move /{share}/menu /{share}/pay");

        await AskAsync("POST volumes/files/restore", new { path = $"/{share}/pay", at = share }, await AddPersonAsync($"op{share}", "operator"));
        await RunAsync($"share set {share} --read carl");

        Assert.That(Try(share, "pay"), Is.EqualTo(expected));
    }

    [Test]
    public async Task A_restore_keeps_the_list_of_a_folder_that_was_made_and_closed_again([Values("administrator", "ann")] string who)
    {
        var share = $"Reclosed{who}";
        string[] files = [@"Payroll\f", @"Payroll\May\f"];
        await RunAsync($"share add {share} --write sales,carl");
        await MakePayrollAsync("old", "ann,bob");
        await RunAsync($"snapshot add {share}");
        await RunAsync($"file remove /{share}/Payroll --recursive");
        await MakePayrollAsync("newer", "ann,carl");

        if (who == "administrator") await RunAsync($"restore /{share} --at {share} --keep-permissions");
        else await AskAsync("POST volumes/files/restore", new { path = $"/{share}", at = share }, await LogOnAsync(who));

        Assert.That(files.Select(file => Try(share, file)), Is.All.EqualTo("ann write, bob none, carl write, dora none"));

        async Task MakePayrollAsync(string content, string writers)
        {
            await PutAsync($"/{share}/Payroll/", $"/{share}/Payroll/May/");
            foreach (var file in files) await AskAsync($"PUT volumes/files/content?path=/{share}/{file.Replace('\\', '/')}", new StringContent(content));
            await RunAsync($"permission set /{share}/Payroll --write {writers} --replace --recursive");
        }
    }

    [Test]
    public async Task An_administrator_restores_earlier_permissions_within_the_list_of_the_share()
    {
        await RunAsync("share add Past --write ann,dora");
        await PutAsync("/Past/f");
        await RunAsync("snapshot add past");
        await RunAsync("share set Past --read dora --write carl");

        Assert.That(await RunAsync("restore /Past/f --at past"), Does.Contain("reverted for 1 path"));
        Assert.That(Try("Past", "f"), Is.EqualTo("ann write, bob none, carl none, dora read"));
    }

    [Test]
    public async Task A_dry_run_names_who_gains_and_loses_by_earlier_permissions([Values] bool isReplacedAndDeleted)
    {
        var share = $"Told{isReplacedAndDeleted}";
        await RunAsync($"share add {share} --write sales,dora --read carl");
        await PutAsync($"/{share}/f");
        await RunAsync($"snapshot add {share}");
        if (isReplacedAndDeleted)
        {
            await RunAsync($"file remove /{share}/f");
            await PutAsync($"/{share}/f");
        }

        await RunAsync($"permission set /{share}/f --write ann,carl --replace");
        if (isReplacedAndDeleted) await RunAsync($"file remove /{share}/f");

        Assert.That(await RunAsync($"restore /{share} --at {share} --dry-run"), Does.Contain("More access for: dora, sales.\nLess access for: carl.\n"));
    }

    [Test]
    public async Task A_dry_run_names_the_directory_of_a_share_that_it_removes()
    {
        await PutAsync("/Yard/");
        await RunAsync("snapshot add yard");
        await PutAsync("/Yard/Shed/", "/Yard/Other/");
        await RunAsync("share add Shed --directory Yard/Shed");

        Assert.That(await RunAsync("restore /Yard --at yard --dry-run"), Does.Contain("/Yard/Shed is removed or moved").And.Not.Contain("Other is"));
    }

    [Test]
    public async Task A_user_does_not_restore_over_a_file_that_is_open()
    {
        await RunAsync("share add Busy --write sales");
        using var ann = Open("ann", "Busy");
        ann.WriteAll("ledger", "1"u8);
        await RunAsync("snapshot add busy");
        ann.WriteAll("ledger", "2"u8);
        var (restore, token) = (new { path = "/Busy/ledger", at = "busy" }, await LogOnAsync("bob"));

        var opened = ann.Ask(Smb2Command.Create, Bodies.Create("ledger", 0x12019F, 1, 0, share: 1)).Require(NtStatus.Success);
        Assert.That(await StatusAsync("POST volumes/files/restore", restore, token), Is.EqualTo(409));
        ann.Ask(Smb2Command.Write, Bodies.Write(opened.FileId, 0, "3"u8)).Require(NtStatus.Success);
        ann.CloseFile(opened.FileId);
        await AskAsync("POST volumes/files/restore", restore, token);
    }
}
