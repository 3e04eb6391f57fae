using System.Text.RegularExpressions;
using Gateway.Protocol.Nfs3;
using Gateway.SmbClient;

namespace Gateway.Tests.Cli;

/// <summary>What was closed stays closed through ordinary changes (ADR 56).</summary>
[Category("Slow")]
public sealed class LastingPermissionsTests : OfficeFixture
{
    [Test]
    public async Task A_private_folder_stays_closed_when_a_group_leaves_its_share_and_returns([Values] bool byUndo)
    {
        var share = $"Fin{byUndo}";
        await RunAsync($"share add {share} --write sales --read auditors");
        await PutAsync($"/{share}/Payroll/", $"/{share}/Payroll/f", $"/{share}/f");
        if (!byUndo) await RunAsync($"permission set /{share}/Payroll --write sales --replace --recursive");
        var said = await RunAsync($"share set {share} --remove auditors");
        if (byUndo) await RunAsync($"permission set /{share}/Payroll --write sales --replace --recursive");

        await RunAsync(byUndo ? Regex.Match(said, "Undo: nasgate (.*--recursive)").Groups[1].Value : $"share set {share} --read auditors");

        Assert.That(Errors, Does.Contain("auditors will be able to read."));
        Assert.That((Try(share, @"Payroll\f"), Try(share, "f", "carl")), Is.EqualTo((SalesOnly, "carl read")));
        Assert.That(await RunAsync($"permission show /{share}/Payroll"), Does.Contain("It has its own ACL."));
        await RunAsync($"permission set /{share}/Payroll --inherit");
        Assert.That(Try(share, @"Payroll\f", "carl"), Is.EqualTo("carl read"));
        Assert.That(await RunAsync($"permission show /{share}/Payroll"), Does.Contain("It follows its parent."));
    }

    [Test]
    public async Task The_advice_for_a_removed_share_keeps_its_private_folders()
    {
        await RunAsync("share add Again --write sales --read auditors");
        await PutAsync("/Again/Payroll/", "/Again/Payroll/f", "/Again/f");
        await RunAsync("permission set /Again/Payroll --write sales --replace --recursive");
        await RunAsync("share remove Again");

        await RunAsync("share add Again --write --read auditors", code: ExitCode.Usage);
        Assert.That(Errors, Does.Contain("--write needs a value"));
        await RunAsync("share add Again --write sales --read auditors", code: ExitCode.Failure);
        await RunAsync(Regex.Match(Errors, "run: nasgate ([^;]*);").Groups[1].Value);

        Assert.That((Try("Again", @"Payroll\f"), Try("Again", "f", "carl")), Is.EqualTo((SalesOnly, "carl read")));
    }

    [Test]
    public async Task The_advice_for_a_removed_share_keeps_its_volume_and_options()
    {
        const string Add = "share add Twice --write sales --guests read --options accessbased --comment Plans --volume second";
        await RunAsync("volume add second");
        await RunAsync(Add);
        await RunAsync("file mkdir /Twice/used --volume second");
        var before = await RunAsync("share show Twice");
        await RunAsync("share remove Twice");

        await RunAsync(Add, code: ExitCode.Failure);
        await RunAsync(Regex.Match(Errors, "run: nasgate ([^;]*);").Groups[1].Value.Replace("'", "", StringComparison.Ordinal));

        Assert.That(await RunAsync("share show Twice"), Is.EqualTo(before).And.Contain("volume second").And.Contain("guest"));
    }

    [Test]
    public async Task Admitting_guests_names_what_some_clients_need_besides()
    {
        await RunAsync("share add Films --write sales");
        Assert.That(Errors, Does.Not.Contain("signing"));
        await RunAsync("share set Films --guests read");
        Assert.That(Errors, Does.Contain("--smb-signing enabled, which also lets users connect without signing"));
        await RunAsync("share set Films --guests write");
        Assert.That(Errors, Does.Not.Contain("signing"));
    }

    [Test]
    public async Task A_read_only_folder_gets_no_writers_from_its_share()
    {
        await RunAsync("share add Forms --write sales");
        await PutAsync("/Forms/Final/", "/Forms/Final/f");
        await RunAsync("permission set /Forms/Final --read everyone --write ann --replace --recursive");
        await RunAsync("share set Forms --write everyone");

        Assert.That(Try("Forms", @"Final\f"), Is.EqualTo("ann write, bob read, carl read, dora read"));
    }

    [Test]
    public async Task Nobody_gets_more_in_a_folder_than_its_share_gives()
    {
        await RunAsync("share add Cap --write sales --read auditors");
        await PutAsync("/Cap/Open/", "/Cap/Open/f");
        await RunAsync("permission set /Cap/Open --write auditors --recursive");

        Assert.That(Errors, Does.Contain("the ACL of /Cap gives members of auditors less"));
        Assert.That(Try("files", @"Cap\Open\f", "carl"), Is.EqualTo("carl read"));
        using (var carl = Open("carl", "Cap")) Assert.That(() => carl.WriteAll(@"Open\new", "x"u8), Throws.TypeOf<SmbStatusException>());
        Assert.That(await RunAsync("permission explain /Cap/Open/f carl"), Does.Contain("nobody gets more than the ACL of /Cap gives"));
    }

    [TestCase("600", "ann none, bob none, carl none, dora none")]
    [TestCase("644", "ann write, bob write, carl none, dora none")]
    public async Task A_copied_file_stays_closed_when_its_private_folder_loses_its_readers_and_regains_them(string mode, string expected)
    {
        var share = $"Emptied{mode}";
        using var nfs = Mount();
        var file = nfs.Create(nfs.MkDir(nfs.Root, $"copy{mode}", 0b111_101_101).Handle!.Value, "f").Handle!.Value;
        nfs.SetAttributes(file, new Nfs3SetAttributes { UserId = 0, GroupId = 0, Mode = Convert.ToUInt32(mode, 8), Size = 1 });
        await RunAsync($"share add {share} --write sales,carl");
        await PutAsync($"/{share}/Payroll/");
        await RunAsync($"permission set /{share}/Payroll --write sales --replace --recursive");
        await RunAsync($"file move /copy{mode} /{share}/Payroll/copy");
        await RunAsync($"share set {share} --remove sales");
        await RunAsync($"share set {share} --write sales");

        await RunAsync($"permission set /{share}/Payroll --write sales --recursive");

        Assert.That(Try(share, @"Payroll\copy\f"), Is.EqualTo(expected));
    }

    [TestCase("666", "ann write, bob write, carl read, dora none")]
    [TestCase("644", "ann read, bob read, carl read, dora none")]
    [TestCase("600", "ann none, bob none, carl none, dora none")]
    public async Task Those_on_the_list_keep_a_copied_file_when_everyone_is_removed(string mode, string expected)
    {
        var share = $"Copied{mode}";
        using var nfs = Mount();
        var file = nfs.Create(nfs.MkDir(nfs.Root, share, 0b111_111_111).Handle!.Value, "f").Handle!.Value;
        nfs.SetAttributes(file, new Nfs3SetAttributes { UserId = 0, GroupId = 0, Mode = Convert.ToUInt32(mode, 8), Size = 1 });
        await RunAsync($"permission set /{share} --write sales --read carl,everyone --replace");
        await RunAsync($"share add {share} --directory {share}");

        await RunAsync($"share set {share} --remove everyone");

        Assert.That(Try(share, "f"), Is.EqualTo(expected));
    }

    [TestCase("664", "ann,dora", "ann write, bob none, carl read, dora read", "ann write, bob none, carl read, dora none")]
    [TestCase("606", "ann,group:100", "ann none, bob none, carl read, dora write", "ann none, bob none, carl none, dora none")]
    public async Task Nobody_gains_access_to_a_copied_file_when_everyone_is_removed(string mode, string writers, string before, string after)
    {
        var share = $"Grouped{mode}";
        using var nfs = Mount();
        var file = nfs.Create(nfs.MkDir(nfs.Root, share, 0b111_111_111).Handle!.Value, "f").Handle!.Value;
        nfs.SetAttributes(file, new Nfs3SetAttributes { UserId = 0, GroupId = 200, Mode = Convert.ToUInt32(mode, 8), Size = 1 });
        await RunAsync($"permission set /{share} --write {writers} --read carl --replace");
        await RunAsync($"share add {share} --directory {share}");
        await RunAsync($"share enforce {share}");
        Assert.That(Try(share, "f"), Is.EqualTo(before));

        await RunAsync($"share set {share} --remove everyone");

        Assert.That(Try(share, "f"), Is.EqualTo(after));
    }

    [Test]
    public async Task The_mode_of_a_copied_file_still_restricts_its_group_when_everyone_is_removed()
    {
        using var nfs = Mount();
        var file = nfs.Create(nfs.MkDir(nfs.Root, "Odd", 0b111_111_111).Handle!.Value, "f").Handle!.Value;
        nfs.SetAttributes(file, new Nfs3SetAttributes { UserId = 0, GroupId = 200, Mode = 0b110_100_110, Size = 1 });
        await RunAsync("permission set /Odd --write ann --read sales,everyone --replace");
        await RunAsync("share add Odd --directory Odd");

        await RunAsync("share set Odd --remove everyone");

        Assert.That(Try("Odd", "f"), Is.EqualTo("ann read, bob read, carl none, dora none"));
    }

    [Test]
    public async Task The_maker_of_a_folder_that_was_closed_is_no_longer_above_its_list()
    {
        await RunAsync("share add Crew --write everyone");
        await AskAsync("POST users", new { name = "finn", password = Password, groups = new[] { 200 } });
        using (var finn = Open("finn", "Crew")) finn.CloseFile(finn.CreateFile("HR", disposition: 2, options: 1));
        await RunAsync("permission set /Crew/HR --write sales --replace --recursive");
        using (var ann = Open("ann", "Crew")) ann.WriteAll(@"HR\f", "x"u8);

        await AskAsync("PATCH users/finn", new { groups = Array.Empty<int>() });

        Assert.That(await RunAsync("permission show /Crew/HR"), Does.Contain("owner root"));
        Assert.That(Try("Crew", @"HR\f", "finn"), Is.EqualTo("finn none"));
    }

    [Test]
    public async Task Guests_have_no_history()
    {
        await RunAsync("share add Scans --write everyone --guests write");
        using var guest = Open("guest", "Scans");
        guest.WriteAll("payslip", "x"u8);
        await RunAsync("snapshot add scans");
        await RunAsync("file remove /Scans/payslip");

        foreach (var path in new[] { @".snapshots\deleted\payslip", @".snapshots\scans\payslip" })
        {
            Assert.That(Try("Scans", path, "ann"), Is.EqualTo("ann read"), path);
            Assert.That(() => guest.ReadAll(path, 1), Throws.TypeOf<SmbStatusException>(), path);
        }
    }

    [Test]
    public async Task A_share_on_a_used_directory_says_first_what_is_lost()
    {
        await RunAsync("share add Live --write sales");
        await PutAsync("/Live/Payroll/", "/Live/Payroll/f");
        await RunAsync("permission set /Live/Payroll --write ann --replace --recursive");
        var request = new { share = new { name = "LiveRO", directory = "Live" }, read = new[] { "dora" } };

        Assert.That((bool)(await AskAsync("POST volumes/files/shares/preview", request))["needsConsent"]!);
        Assert.That(Try("Live", @"Payroll\f"), Is.EqualTo("ann write, bob none, carl none, dora none"));
        await RunAsync("share add LiveRO --directory Live --read dora");
        Assert.That(Errors, Does.Contain("replaces the ACL of the share Live.").And.Contain("sales will lose access").And.Contain("dora will be able to read").And.Contain("  /Live/Payroll\n"));
    }

    [Test]
    public async Task What_is_moved_follows_its_new_place()
    {
        await RunAsync("share add Hall --write everyone");
        await RunAsync("share add Safe --write sales --read auditors");
        await PutAsync("/Hall/In/", "/Hall/In/deep/", "/Hall/In/deep/f", "/Safe/Out/", "/Safe/Out/f", "/Safe/Own/", "/Safe/Own/f");
        await RunAsync("permission set /Safe/Own --write sales --replace --recursive");

        foreach (var move in new[] { "/Hall/In /Safe/In", "/Safe/Out /Hall/Out", "/Safe/Own /Hall/Own" }) await RunAsync($"file move {move}");

        Assert.That(Try("Safe", @"In\deep\f"), Is.EqualTo("ann write, bob write, carl read, dora none"));
        Assert.That(Try("Hall", @"Own\f"), Is.EqualTo(SalesOnly));
        await UntilAsync(() => Task.FromResult(Try("Hall", @"Out\f") == "ann write, bob write, carl write, dora write"));
    }

    [Test]
    public async Task What_an_administrator_puts_into_a_home_belongs_to_its_user()
    {
        await RunAsync("homes on");
        Open("dora", "dora").Dispose();

        await AskAsync("PUT volumes/files/content?path=/homes/dora/contract", new StringContent("x"), await AddPersonAsync("boss", "administrator"));

        Assert.That(Try("files", @"homes\dora\contract"), Is.EqualTo("ann none, bob none, carl none, dora write"));
        await RunAsync("permission set /homes/dora --write dora --replace");
        Open("dora", "dora").Dispose();
    }

    [TestCase("711")]
    [TestCase("751")]
    public async Task The_console_downloads_only_what_can_be_copied_over_SMB(string mode)
    {
        using var nfs = Mount();
        var file = nfs.Create(nfs.Root, $"program{mode}").Handle!.Value;
        nfs.SetAttributes(file, new Nfs3SetAttributes { UserId = 0, GroupId = 0, Mode = Convert.ToUInt32(mode, 8) });
        var own = nfs.Create(nfs.Root, $"own{mode}").Handle!.Value;
        nfs.SetAttributes(own, new Nfs3SetAttributes { UserId = (uint)(await AskAsync("GET users")).AsArray().Single(user => $"{user!["name"]}" == "dora")!["uid"]!, Mode = 0x80 });

        foreach (var name in new[] { $"program{mode}", $"own{mode}" })
            Assert.That(await StatusAsync($"GET volumes/files/content?path=/{name}", token: await LogOnAsync("dora")), Is.EqualTo(403), name);
    }

    [Test]
    public async Task A_comma_in_a_name_admits_nobody_else([Values("Lee,ann", "user:Lee,ann", "carl,Lee,ann")] string names)
    {
        await StatusAsync("POST users", new { name = "Lee,ann", password = Password });
        await StatusAsync("POST users", new { name = "lee", password = Password });
        var share = $"Comma{names.Length}{names[0]}";

        Assert.That(await RunAsync($"share add {share} --write {names}"), Does.Contain("Lee,ann"));
        await PutAsync($"/{share}/f");
        Assert.That(Try(share, "f", "ann", "lee", "Lee,ann"), Is.EqualTo("ann none, lee none, Lee,ann write"));
    }

    [Test]
    public async Task A_share_without_the_limit_keeps_its_access_until_it_is_enforced()
    {
        await PutAsync("/Old/", "/Old/Open/", "/Old/Open/f");
        await RunAsync("permission set /Old --write sales --read auditors --replace --recursive");
        await RunAsync("permission set /Old/Open --write auditors --recursive");
        await RunAsync("share add Old --directory Old");

        Assert.That(await RunAsync("share enforce --dry-run"), Does.Contain("share Old: /Old/Open gives carl more than its ACL").And.Not.Contain("/Old/Open/f"));
        Assert.That(await CheckAsync(), Does.Contain("/Old/Open gives carl more than its ACL").And.Contain("nasgate share enforce Old"));
        Assert.That(Try("Old", @"Open\f", "carl"), Is.EqualTo("carl write"));
        var said = await RunAsync("share enforce Old");
        Assert.That(await CheckAsync(), Does.Contain("health").And.Not.Contain("Old"));
        Assert.That(Try("Old", @"Open\f"), Is.EqualTo("ann write, bob write, carl read, dora none"));
        Assert.That(await RunAsync("share enforce Old"), Is.EqualTo("There is nothing to enforce."));

        await RunAsync(Regex.Match(said, "Undo: nasgate (.*--recursive)").Groups[1].Value);
        Assert.That(Try("Old", @"Open\f", "carl"), Is.EqualTo("carl write"));

        // The exit code also depends on the machine that runs the test.
        Task<string> CheckAsync() => RunAsync("check", code: null);
    }

    [Test]
    public async Task A_new_limit_names_the_shares_and_exports_that_it_reaches([Values] bool isEnforced)
    {
        var top = $"Dept{isEnforced}";
        await PutAsync($"/{top}/", $"/{top}/Scans/", $"/{top}/Backup/", $"/{top}/Own/");
        await RunAsync($"share add {top}Scans --directory {top}/Scans");
        await RunAsync($"share add {top}Own --directory {top}/Own --write carl");
        await RunAsync($"export add /{top}Backup --directory {top}/Backup --client 10.0.0.5");
        if (isEnforced) await RunAsync($"share add {top} --directory {top}");

        var said = await RunAsync(isEnforced ? $"share enforce {top} --dry-run" : $"share add {top} --directory {top} --write sales") + Errors;

        Assert.That(said, Does.Contain($"also limit the share {top}Scans").And.Contain($"also limit the export /{top}Backup").And.Not.Contain($"limit the share {top}Own"));
    }

    [Test]
    public async Task The_owner_of_the_folder_is_not_above_an_enforced_list()
    {
        await PutAsync("/Hers/", "/Hers/f");
        await RunAsync("permission set /Hers --write auditors --owner ann --replace --recursive");
        await RunAsync("share add Hers --directory Hers");

        await RunAsync("share enforce Hers");

        Assert.That(Errors, Does.Contain("root gets /Hers from ann"));
        Assert.That(Try("Hers", "f", "ann", "carl"), Is.EqualTo("ann none, carl write"));
    }

    [Test]
    public async Task A_refused_change_of_a_share_changes_neither_its_options_nor_its_list()
    {
        await RunAsync("share add Whole --write sales");

        await RunAsync("share set Whole --guests read --write nobody-knows --comment half", code: 1);
        await RunAsync("share set Whole --guests read --options encrypt", code: 1);

        Assert.That(await RunAsync("share show Whole"), Does.Not.Contain("guest").And.Not.Contain("half"));
    }

    [Test]
    public async Task The_audit_trail_has_the_new_value_of_an_export_and_a_quota()
    {
        await PutAsync("/Audited/");
        await RunAsync("export add /audited --directory Audited --client 10.0.0.5");
        await RunAsync("export set /audited --client 10.0.0.6,ro");
        await RunAsync("quota set directory /Audited --hard 1M");

        await UntilAsync(async () => $"{await AskAsync("GET audit?did=administer")}".Contains("hard 1048576"));
        Assert.That($"{await AskAsync("GET audit?did=administer")}", Does.Contain("clients: 10.0.0.5").And.Contain("clients: 10.0.0.6,ro"));
    }
}
