using System.Globalization;
using System.Net;
using Gateway.Protocol.Nfs3;
using Gateway.Released;
using Gateway.SmbClient;
using Gateway.Tests.Nfs.Rpc;

namespace Gateway.Tests.Cli.Backups;

/// <summary>What comes back from a backup in a directory.</summary>
[Category("Slow")]
public sealed class BackupRestoreTests : FireFixture
{
    private const string Password = "correct horse";

    [Test]
    public async Task Files_settings_snapshots_and_history_come_back()
    {
        string[] lists = ["user list", "group list", "share list", "export list", "quota list", "snapshot list", "token list", "permission show /Team"];
        List<string> before;
        await using (await StartAsync())
        {
            await AddBackupAsync();
            await CallAsync("user add ann --password-stdin", Password);
            await CallAsync("user add bob --password-stdin", Password);
            foreach (var command in (string[])["history on", "share add Team --write ann", "quota set directory /Team --hard 1G", "token add script --role viewer", "volume add other"])
                await CallAsync(command);
            await WriteFilesAsync();
            await WriteFilesAsync("other");
            await PutAsync("/plan", "first");
            await PutAsync("/removed", new string('r', 100_000));
            await CallAsync("snapshot add before");
            await PutAsync("/plan", "second");
            await CallAsync("file remove /removed");
            await CallAsync("backup sync");
            before = await lists.ToAsyncEnumerable().Select(async (list, _, _) => await CallAsync($"{list} --json")).ToListAsync();
        }

        Burn();
        Assert.That(await ReadAsync("restore"), Does.Contain("volume files").And.Contain("volume other").And.Not.Contain("Warning"));

        await using var restored = await StartAsync();
        await CompareFilesAsync();
        await CompareFilesAsync("other");
        Assert.That(await GetAsync("plan") + await GetAsync(".snapshots/before/plan"), Is.EqualTo("secondfirst"));
        Assert.That(await GetAsync(".snapshots/deleted/removed"), Is.EqualTo(new string('r', 100_000)));
        foreach (var (list, expected) in lists.Zip(before)) Assert.That(await CallAsync($"{list} --json"), Is.EqualTo(expected), list);
        using SmbSession ann = OpenSmb("ann", "Team"), bob = OpenSmb("bob", "Team");
        ann.WriteAll("note", "hers"u8);
        Assert.Throws<SmbStatusException>(() => bob.ReadAll("note", 4));
    }

    [Test]
    public async Task A_coded_volume_is_copied_back_and_then_needs_no_backup([Values(1, 3)] int nodes)
    {
        await using (await StartAsync())
        {
            await WriteFilesAsync();
            await CodeAsync();
            await AddBackupAsync();
            await CallAsync("backup sync");
        }

        Burn();
        Assert.That(await ReadAsync("restore", $"--nodes {nodes}"), Does.Contain("was spread"));
        await using (await StartAsync())
        {
            await PutAsync("/new", "written meanwhile");
            if (nodes == 3) await CodeAsync();
            await AwaitCopiedBackAsync();
        }

        Directory.Delete(Disk, recursive: true);
        await using var again = await StartAsync();
        await CompareFilesAsync();
        Assert.That(await GetAsync("new"), Is.EqualTo("written meanwhile"));
        Assert.That((await AwaitStatusAsync(_ => true)).Nodes, Has.Count.EqualTo(nodes));
        await CallAsync("verify");
    }

    [Test]
    public async Task An_earlier_point_is_restored_or_a_part_of_it_extracted()
    {
        string at;
        await using (await StartAsync())
        {
            await AddBackupAsync();
            await CallAsync("file mkdir /docs");
            await PutAsync("/docs/plan", "first");
            await PutAsync("/other", "not wanted");
            var second = ((DateTimeOffset)(await AskAsync("backup sync"))["completeAt"]!).ToUnixTimeSeconds() + 1;
            at = DateTimeOffset.FromUnixTimeSeconds(second).ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
            await Eventually.HoldsAsync(() => TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() > second);
            await PutAsync("/docs/plan", "second");
            await CallAsync("backup sync");
        }

        Burn();
        var (early, late) = (Path.Join(Outside, "early"), Path.Join(Outside, "late"));
        await ReadAsync("extract", $"{early} --path /docs --at {at}");
        await ReadAsync("extract", $"{late} --path /docs/plan");
        Assert.That(Directory.GetFiles(early, "*", SearchOption.AllDirectories).Select(File.ReadAllText), Is.EqualTo((string[])["first"]));
        Assert.That(Directory.GetFiles(late, "*", SearchOption.AllDirectories).Select(File.ReadAllText), Is.EqualTo((string[])["second"]));
        Assert.That(await ReadAsync("restore", "--at 2020-01-01T00:00:00Z", ExitCode.Failure), Does.Contain("the first is from"));

        await ReadAsync("restore", $"--at {at}");
        await using var restored = await StartAsync();
        Assert.That(await GetAsync("docs/plan"), Is.EqualTo("first"));
    }

    [Test]
    public async Task A_resumed_site_sends_no_content_again_and_can_be_restored_in_turn()
    {
        await using (await StartAsync())
        {
            await UploadAsync("/large", System.Security.Cryptography.RandomNumberGenerator.GetBytes(8 << 20));
            await WriteFilesAsync();
            await AddBackupAsync();
            await CallAsync("backup sync");
        }

        Burn();
        await ReadAsync("restore");
        await using (await StartAsync())
        {
            await CallAsync("backup resume --yes");
            await PutAsync("/later", "after the first fire");
            await CallAsync("backup sync");
        }

        Assert.That(ListObjects().Sum(file => file.Length), Is.InRange(8 << 20, 9 << 20));
        Burn();
        await ReadAsync("restore");
        await using var restored = await StartAsync();
        await CompareFilesAsync();
        Assert.That(await GetAsync("later"), Is.EqualTo("after the first fire"));
    }

    [Test]
    public async Task Reads_wait_while_the_backup_is_away_and_writes_go_on()
    {
        await BackUpFilesAsync();
        Burn();
        await ReadAsync("restore");
        Directory.Move(Disk, $"{Disk}.away");

        await using var restored = await StartAsync();
        await UploadAsync("/new", Content("new", 300_000));
        await AwaitAlertAsync("cannot read the backup");
        using var share = await MountAsync();
        Assert.That(share.Read(Find(share, "f500000"), 0, 4096).Status, Is.EqualTo(Nfs3Status.JukeBox));

        Directory.Move($"{Disk}.away", Disk);
        await AwaitCopiedBackAsync();
        await CompareFilesAsync();
    }

    [Test]
    public async Task With_a_new_secret_no_old_password_token_or_backup_is_left()
    {
        await using (await StartAsync())
        {
            await CallAsync("user add ann --password-stdin", Password);
            await CallAsync("token add script --role administrator");
            await WriteFilesAsync();
            await AddBackupAsync();
            await CallAsync("backup sync");
        }

        var secret = await File.ReadAllBytesAsync(SecretFile);
        Burn();
        Assert.That(await ReadAsync("restore", "--new-secret", ExitCode.Usage), Does.Contain("nothing was changed"));
        await ReadAsync("restore", "--new-secret --yes");

        await using var restored = await StartAsync();
        await CompareFilesAsync();
        await CallAsync("backup resume --yes");
        Assert.That(await File.ReadAllBytesAsync(SecretFile), Is.Not.EqualTo(secret));
        Assert.Throws<SmbStatusException>(() => OpenSmb("ann", "files"));
        Assert.That(await CallAsync("user list") + await CallAsync("token list") + await CallAsync("backup list"), Does.Contain("ann").And.Not.Contain("script").And.Not.Contain("usb"));
        Assert.That(await FailAsync($"backup add {Disk}"), Does.Contain("another recovery key"));
    }

    [Test]
    public async Task A_deleted_volume_comes_back_only_by_its_name()
    {
        await using (await StartAsync())
        {
            await CallAsync("volume add other");
            await WriteFilesAsync("other");
            await AddBackupAsync();
            await CallAsync("backup sync");
            await CallAsync("volume remove other --yes --force");
            await Eventually.HoldsAsync(async () => !(await CallAsync("backup show")).Contains("other", StringComparison.Ordinal));
            await CallAsync("backup sync");
        }

        Burn();
        Assert.That(await ReadAsync("restore"), Does.Not.Contain("other"));
        Burn();
        Assert.That(await ReadAsync("restore", "--volume other"), Does.Contain("Restored the volume other").And.Contain("files is not restored"));
        await using var restored = Up();
        await CompareFilesAsync("other");
    }

    [Test]
    public async Task Recover_says_that_the_backup_is_newer_and_its_later_points_stay()
    {
        await using (await StartAsync())
        {
            await WriteFilesAsync();
            await AddBackupAsync();
            await CallAsync("backup sync");
            await AwaitAllCopiesAsync();
        }

        using (var copy = System.Diagnostics.Process.Start("cp", ["-a", "--sparse=always", Path.Join(Data, "node1"), Path.Join(Data, "old")])) await copy.WaitForExitAsync();
        string at;
        await using (await StartAsync())
        {
            await PutAsync("/later", "only in the backup");
            await CallAsync("backup sync");
            var second = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() + 1;
            at = DateTimeOffset.FromUnixTimeSeconds(second).ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
        }

        foreach (var node in (string[])["node1", "node2", "node3"]) Lose(node);
        Move("old", "node1");
        Assert.That(await RunAsync(ExitCode.Success, "recover --from node1 --yes"), Does.Contain("is newer than these nodes"));
        await Eventually.HoldsAsync(() => TimeProvider.System.GetUtcNow() > DateTimeOffset.Parse(at, CultureInfo.InvariantCulture));
        await using (await StartAsync())
        {
            await CallAsync("backup sync");
            await CallAsync("backup verify --all");
        }

        var (abandoned, present) = (Path.Join(Outside, "abandoned"), Path.Join(Outside, "present"));
        await ReadAsync("extract", $"{abandoned} --at {at}");
        await ReadAsync("extract", present);
        Assert.That(await File.ReadAllTextAsync(Path.Join(abandoned, "later")), Is.EqualTo("only in the backup"));
        Assert.That(Directory.GetFiles(present).Select(Path.GetFileName), Is.EquivalentTo((string[])["f100", "f200000", "f500000"]));
    }

    [Test]
    public async Task A_backup_of_the_first_format_is_restored()
    {
        ReleasedDirectory.Extract("backup-1", Outside);

        await ReadAsync("restore");

        await using var restored = await StartAsync();
        Assert.That(await GetAsync("docs/plan") + await GetAsync("docs/.snapshots/before/plan"), Is.EqualTo("second\nfirst\n"));
        Assert.That(await GetAsync("large"), Is.EqualTo(string.Join('\n', Enumerable.Range(1, 50_000)) + '\n'));
        SmbSession.Open(new IPEndPoint(IPAddress.Loopback, SmbPort), "ann", "released password", "Team").Dispose();
    }

    private SmbSession OpenSmb(string user, string share) => SmbSession.Open(new IPEndPoint(IPAddress.Loopback, SmbPort), user, Password, share);

    private async Task CodeAsync()
    {
        await CallAsync("volume set files --protect 2+1 --cold-after 1s --yes");
        await AwaitStatusAsync(volume => volume.Layout is { IsCurrent: true, Work: null, CodedBytes: >= 700_000 });
    }
}
