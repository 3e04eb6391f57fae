using System.Net;
using System.Text.Json.Nodes;
using Gateway.Cli;
using Gateway.Protocol.Nfs3;
using Gateway.SmbClient;
using Gateway.Tests.Nfs.Rpc;

namespace Gateway.Tests.Cli.Backups;

/// <summary>Going back to the state before ransomware, and copying it back from a backup that has gone on since.</summary>
[Category("Slow")]
public sealed class EarlierPointTests : FireFixture
{
    private const string Password = "correct horse";

    private string Elsewhere => $"{Disk}.elsewhere";

    [Test]
    public async Task A_resumed_site_does_not_clean_away_the_point_that_it_copies_from()
    {
        string clean;
        await using (await StartAsync())
        {
            await CallAsync("history off");
            await WriteFilesAsync();
            await AddBackupAsync();
            clean = await SyncAsync();
            foreach (var name in (string[])["f200000", "f500000"]) await UploadAsync($"/{name}", Content("encrypted", 300_000));
            await CallAsync("backup sync");

            // Damage is the quick way to end a chain.
            ListObjects().Last(file => file.FullName.Contains("/packs/", StringComparison.Ordinal)).Delete();
            await FailAsync("backup verify");
            await CallAsync("backup sync");
        }

        Burn();
        Assert.That(await ReadAsync("restore", $"--point {clean}"), Does.Contain("If the old site still runs, it deletes this state"));

        // The writer reaches the backup at its new place, while no content can be copied back.
        Directory.Move(Disk, Elsewhere);
        Place = Elsewhere;
        await using var restored = await StartAsync();
        await CallAsync("backup resume --yes");
        await CallAsync("backup remove");
        await CallAsync($"backup add {Elsewhere}");
        await CallAsync("backup set --keep 1s --yes");
        await CleanAsync();
        Assert.That(await ListPointsAsync(), Does.Contain(clean));

        await AwaitAlertAsync("nasgate backup source");
        await CallAsync($"backup source {Elsewhere}");
        await AwaitCopiedBackAsync();
        await CompareFilesAsync();
        await Eventually.HoldsAsync(async () =>
        {
            await CallAsync("backup sync");
            await CleanAsync();
            return !(await ListPointsAsync()).Contains(clean);
        });
    }

    [Test]
    public async Task The_other_disk_of_a_rotation_makes_reads_wait()
    {
        await using (await StartAsync())
        {
            await AddBackupAsync("--name odd");
            await CallAsync("backup sync odd");
            Directory.Move(Disk, $"{Disk}.odd");
            await WriteFilesAsync();
            await AddBackupAsync("--name even");
            await CallAsync("backup sync even");
        }

        Burn();
        await ReadAsync("restore");
        Directory.Move(Disk, Elsewhere);
        Directory.Move($"{Disk}.odd", Disk);
        await using var restored = await StartAsync();
        await AwaitAlertAsync("has another backup than the one from which the site is restored");
        Assert.That(await FailAsync($"backup source {Disk}"), Does.Contain("has another backup"));

        Directory.Delete(Disk, recursive: true);
        Directory.Move(Elsewhere, Disk);
        await AwaitCopiedBackAsync();
        await CompareFilesAsync();
        Assert.That(await FailAsync($"backup source {Disk}"), Does.Contain("copies no content back"));
    }

    [Test]
    public async Task Old_files_come_back_without_the_access_that_has_ended_since()
    {
        string[] users = ["ann", "removed", "changed", "added"];
        string before;
        await using (await StartAsync())
        {
            await AddBackupAsync();
            foreach (var user in users[..3]) await CallAsync($"user add {user} --password-stdin", Password);
            foreach (var token in (string[])["kept", "revoked"]) await CallAsync($"token add {token} --role administrator");
            await PutAsync("/plan", "clean");
            before = await SyncAsync();

            await PutAsync("/plan", "encrypted");
            await CallAsync("user remove removed");
            await CallAsync("user passwd changed --password-stdin", "another password");
            await CallAsync("user add added --password-stdin", Password);
            await CallAsync("token remove revoked");
            await CallAsync("token add intruder --role administrator");
            await CallAsync("backup sync");
        }

        Burn();
        Assert.That(await ReadAsync("restore", $"--point {before}"), Does.Match(@"left out: removed \(uid \d+\)\.").And.Contain("need a new one: changed.").And.Contain("left out: revoked."));
        await using (await StartAsync())
        {
            Assert.That(await GetAsync("plan"), Is.EqualTo("clean"));
            Assert.That(users.Where(CanLogOn), Is.EqualTo(users[..1]));
            Assert.That(await CallAsync("token list"), Does.Contain("kept").And.Not.Contain("revoked").And.Not.Contain("intruder"));
        }

        Burn();
        Assert.That(await ReadAsync("restore", $"--point {before} --old-access"), Does.Not.Contain("Warning"));
        await using (await StartAsync()) Assert.That(users.Where(CanLogOn), Is.EqualTo(users[..3]));
    }

    [Test]
    public async Task People_who_were_taken_off_a_share_since_stay_off()
    {
        string before;
        await using (await StartAsync())
        {
            await AddBackupAsync();
            foreach (var user in (string[])["ann", "bob", "carl", "eve"]) await CallAsync($"user add {user} --password-stdin", Password);
            await CallAsync("share add accounts --write ann --write bob --write carl");
            await CallAsync("share add open --write ann");
            before = await SyncAsync();

            await CallAsync("share set accounts --remove carl --read bob --write eve --yes");
            await CallAsync("share set open --write eve --yes");
            await CallAsync("backup sync");
        }

        Burn();
        Assert.That(await ReadAsync("restore", $"--point {before}"), Does.Contain("lost access to /accounts in").And.Not.Contain("/open"));
        await using (await StartAsync())
            Assert.That(await CallAsync("share show accounts"), Does.Match(@"write: +ann\b(?!,)").And.Match("read: +bob").And.Not.Match("carl|eve"));

        Burn();
        await ReadAsync("restore", $"--point {before} --old-access");
        await using (await StartAsync()) Assert.That(await CallAsync("share show accounts"), Does.Contain("carl"));
    }

    [Test]
    public async Task A_folder_that_was_deleted_since_has_its_last_list_or_none([Values] bool hasHistory)
    {
        string before;
        await using (await StartAsync())
        {
            if (!hasHistory) await CallAsync("history off");
            await AddBackupAsync();
            foreach (var user in (string[])["ann", "bob"]) await CallAsync($"user add {user} --password-stdin", Password);
            await CallAsync("share add accounts --write ann --write bob");
            using var share = await MountAsync();
            share.MkDir(share.Root, "shared-later");
            await CallAsync("permission set /shared-later --write ann --write bob --yes");
            before = await SyncAsync();

            await CallAsync("share set accounts --remove bob --yes");
            await CallAsync("share add later --directory shared-later --write ann --yes");
            await CallAsync("share set later --remove bob --yes");
            foreach (var name in (string[])["accounts", "later"]) await CallAsync($"share remove {name}");
            foreach (var name in (string[])["accounts", "shared-later"]) Assert.That(share.RemoveDirectory(share.Root, name).Status, Is.EqualTo(Nfs3Status.Ok));
            await CallAsync("backup sync");
        }

        Burn();
        Assert.That(await ReadAsync("restore", $"--point {before}"), Does.Contain(hasHistory ? "lost access to /accounts in" : "/accounts in volume files was deleted"));
        await using var restored = await StartAsync();
        var list = await CallAsync("permission show /accounts");
        Assert.That((list.Contains("ann", StringComparison.Ordinal), list.Contains("bob", StringComparison.Ordinal)), Is.EqualTo((hasHistory, false)), list);
        if (hasHistory) Assert.That(await CallAsync("permission show /shared-later"), Does.Contain("ann").And.Not.Contain("bob"));
    }

    [Test]
    public async Task Points_are_listed_one_by_one_and_named_by_their_ids()
    {
        List<string> ids = [];
        await using (await StartAsync())
        {
            await AddBackupAsync();
            foreach (var text in (string[])["first", "second", "third"])
            {
                await PutAsync("/plan", text);
                ids.Add(await SyncAsync());
            }
        }

        Assert.That(await ReadAsync("points", "--all"), Does.Match($@"files: {ids[1]}  \S+ +[\d.]+ \w+ sent\n"));
        Assert.That(await ReadAsync("points", "--since 1h --at 2020-01-01T00:00:00Z"), Does.Contain("no point in this time"));
        var target = Path.Join(Outside, "second");
        var listed = (await ReadAsync("points", "--all")).Split($"{ids[1]}  ")[1].Split(' ')[0];
        Assert.That(await ReadAsync("extract", $"{target} --point {ids[1].ToUpperInvariant()}"), Does.Contain($"as of {listed}."));
        Assert.That(await File.ReadAllTextAsync(Path.Join(target, "plan")), Is.EqualTo("second"));
        Assert.That(await ReadAsync("extract", $"{target}2 --point 0123456789ab", ExitCode.Failure), Does.Contain("has no point 0123456789ab"));
        Assert.That(await ReadAsync("extract", $"{target}2 --point yesterday", ExitCode.Usage), Does.Contain("12 hex digits"));
        Assert.That(await ReadAsync("extract", $"{target}2 --point {ids[0]} --at 1h", ExitCode.Usage), Does.Contain("not both"));
    }

    [Test]
    public async Task A_volume_that_a_resumed_site_lacks_is_named_by_the_next_restore()
    {
        await using (await StartAsync())
        {
            await CallAsync("volume add media");
            await WriteFilesAsync("media");
            await AddBackupAsync();
            await CallAsync("backup sync");
        }

        Burn();
        await ReadAsync("restore", "--volume files");
        await using (await StartAsync())
        {
            await CallAsync("backup resume --yes");
            await CallAsync("backup sync");
        }

        Burn();
        Assert.That(await ReadAsync("restore"), Does.Contain("Volume media is left out"));
    }

    /// <summary>Returns the id of the last point.</summary>
    private async Task<string> SyncAsync()
    {
        await CallAsync("backup sync");
        return (await ListPointsAsync())[^1];
    }

    // A check reports the damage of an old chain for as long as that is kept, so its exit code says nothing here.
    private async Task CleanAsync()
    {
        using var printed = new StringWriter();
        await TestConsole.RunAsync(() => CommandLine.RunAsync(["backup", "verify", "--data", Data, "--http-port", $"{HttpPort}"], _ => null), printed);
        Assert.That(printed.ToString(), Does.Contain(" read, "));
    }

    private async Task<List<string>> ListPointsAsync() =>
        [.. JsonNode.Parse(await ReadAsync("points", "--all --json"))!.AsArray().Select(point => (string)point!["point"]!)];

    private bool CanLogOn(string user)
    {
        try
        {
            SmbSession.Open(new IPEndPoint(IPAddress.Loopback, SmbPort), user, Password, "files").Dispose();
            return true;
        }
        catch (SmbStatusException)
        {
            return false;
        }
    }
}
