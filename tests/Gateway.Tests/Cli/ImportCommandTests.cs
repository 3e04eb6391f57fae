namespace Gateway.Tests.Cli;

public sealed class ImportCommandTests : CommandFixture
{
    private const string SmbConf = """
        [global]
           workgroup = OFFICE
        [homes]
           browseable = no
           read only = no
           valid users = %S
        [printers]
           path = /var/tmp
           printable = yes
        ; the books
        [Accounting]
           path = /srv/data/accounting
           Valid Users = @accounting, \
              "ann"
           writeable = yes
           create mask = 0660
        [Media]
           path = /srv/data/media
           guest ok = yes
        [Lab]
           path = /srv/data/lab
           hosts allow = 10.0.1.
        [Unknown]
           path = /srv/data/unknown
           valid users = nobodyhere
        [Mixed]
           path = /srv/data/mixed
           write list = ann
        """;

    private const string Exports = """
        # media
        /srv/data/media 10.0.0.0/24(ro,no_subtree_check) 10.0.0.5(rw,sync)
        "/srv/data/old files" -rw 10.0.0.7 backup.lan(ro)
        /srv/data/open 10.0.0.8 (rw)
        /srv/data/wide kiosk.lan(ro) 10.0.0.0/24(rw)
        """;

    [Test]
    public async Task It_shows_its_plan_makes_it_and_widens_nothing()
    {
        var (smbConf, exports) = (Path.Combine(Options.Process.DataDirectory, "smb.conf"), Path.Combine(Options.Process.DataDirectory, "exports"));
        await File.WriteAllTextAsync(smbConf, SmbConf.ReplaceLineEndings("\r\n"), System.Text.Encoding.Unicode);
        await File.WriteAllTextAsync(exports, Exports);
        await RunAsync("group add accounting");
        await AskAsync("POST users", new { name = "ann", password = Password });
        await RunAsync("file mkdir /mixed");
        await AskAsync("PUT volumes/files/content?path=/mixed/f", new StringContent("x"));
        var import = $"import --smb-conf {smbConf} --exports {exports}";

        await RunAsync(import, "n\n", code: 2);
        Assert.That(Errors, Does.Contain("/srv/data of the other server").And.Contain("share Accounting: new, directory /accounting").And.Contain("not kept: create mask"));
        Assert.That(await RunAsync("file list /"), Does.Not.Contain("accounting"));

        var made = await RunAsync(import, "y\n");
        foreach (var text in new[] { "share printers: NOT", "hosts allow = 10.0.1. cannot be kept", "no user or group 'user:nobodyhere'", "share Mixed: made", "/srv/data/wide: NOT", "stray space" })
            Assert.That(made, Does.Contain(text));
        var shares = (await AskAsync("GET shares")).AsArray().Select(share => $"{share!["name"]}");
        Assert.That(shares, Is.EqualTo(["files", "homes", "Accounting", "Media", "Mixed"]));
        Assert.That(await RunAsync("share show Accounting"), Does.EndWith("write: ann, accounting"));
        Assert.That(await RunAsync("share show Media"), Does.Contain("ro:notimemachine:guest"));
        Assert.That(await RunAsync("export show /srv/data/media"), Does.Contain("clients: 10.0.0.5,root_squash,secure 10.0.0.0/24,ro,root_squash,secure"));
        Assert.That(await RunAsync("export list"), Does.Contain("/old files").And.Contain("10.0.0.8,ro").And.Not.Contain("*"));

        Assert.That(await RunAsync($"{import} --force --yes"), Does.Contain("share Accounting: exists").And.Contain("share Lab: made").And.Contain("share Unknown: NOT"));
        await RunAsync($"{import} --strict", code: 1);
        Assert.That(Errors, Does.Contain("the share files has the whole volume"));
    }

    [Test]
    public async Task It_opens_no_folder_that_is_closed()
    {
        await RunAsync("share add Closed --write nas");
        await RunAsync("file mkdir /copied");
        await RunAsync("permission set /copied --read nas --replace");
        foreach (var folder in new[] { "Closed", "copied" }) await AskAsync($"PUT volumes/files/content?path=/{folder}/f", new StringContent("x"));
        const string smbConf = """
            [global]
            invalid users = root daemon
            read only = no
            [Second]
            path = /srv/Closed
            invalid users = nas
            [Open]
            path = /srv/copied
            [Valid]
            path = /srv/copied
            valid users = nas
            [Typo]
            path = /srv/typo
            vaild users = nas
            """;

        var steps = (await AskAsync("POST volumes/files/import", new { smbConf }))["items"]!.AsArray();
        Assert.That(steps.Select(step => $"{step!["state"]}"), Is.EqualTo(["skipped", "made", "made", "skipped"]));
        Assert.That(await RunAsync("permission show /Closed"), Does.EndWith("\nwrite: nas"));
        Assert.That(await RunAsync("permission show /copied"), Does.EndWith("\nread: nas"));
        foreach (var share in new[] { "Closed", "Open", "Valid" }) await RunAsync($"share remove {share}");
    }

    [Test]
    public async Task More_shares_than_the_limit_are_refused_at_once()
    {
        var smbConf = "[global]\n" + string.Concat(Enumerable.Range(0, 3000).Select(at => $"x{at}:y = 1\n").Concat(Enumerable.Range(0, 10_000).Select(at => $"[s{at}]\n")));
        using var response = await SendAsync("POST volumes/files/import", new { smbConf, dryRun = true });
        Assert.That(await response.Content.ReadAsStringAsync(), Does.Contain("the limit of 1000 shares"));
    }

    [TestCase("path /srv", "", "line 1 of smb.conf")]
    [TestCase("", "\n[files]", "line 2 of the exports file")]
    [TestCase("[a]\npath = /caf\uFFFD", "", "not text in UTF-8")]
    [TestCase("[global]", "# none", "no shares and no exports")]
    public async Task Other_text_is_refused(string smbConf, string exports, string problem)
    {
        using var response = await SendAsync("POST volumes/files/import", new { smbConf = smbConf + new string(' ', 20_000), exports });
        Assert.That(await response.Content.ReadAsStringAsync(), Does.Contain(problem));
    }
}
