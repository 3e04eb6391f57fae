using System.Text.Json.Nodes;
using Gateway.Cluster.Records;
using Gateway.EtcdServer;
using Gateway.Replication.Control;

namespace Gateway.Tests.Cli;

/// <summary>The real command line on a running gateway.</summary>
public sealed class ChangingCommandsTests : CommandFixture
{
    [Test]
    public async Task A_quota_keeps_the_limits_that_are_not_named()
    {
        await RunAsync("quota set user 7 --hard 1,5T --hard-files 1M");
        Assert.That(await RunAsync("quota set user 7 --soft 4gb"), Is.EqualTo("user 7: hard limit 1.5 TiB, soft limit 4.0 GiB, hard limit 1,000,000 files"));
        await RunAsync("quota set user 7 --hard 1G", code: 1);
        Assert.That(Errors, Does.Contain("change both limits"));
        await RunAsync("quota set user 7 --soft 2G --hard 1G", code: 1);
        Assert.That(Errors, Does.Contain("lower the soft limit"));
        Assert.That(await RunAsync("quota set user 7 --hard none"), Does.EndWith("files\nremoved: hard limit 1.5 TiB"));

        await AskAsync("PUT volumes/files/quotas/user?name=7", new { hardFiles = 5 });
        Assert.That(await RunAsync("quota set user 7 --hard 500"), Is.EqualTo("user 7: hard limit 500 B, hard limit 5 files"), "PUT replaces");
        Assert.That(Errors, Does.Contain("500 bytes").And.Contain("500G"));
    }

    [Test]
    public async Task History_and_schedule_keep_what_is_not_named()
    {
        await RunAsync("history on --keep 1y");
        Assert.That(await RunAsync("history on"), Does.Contain("365 days"));
        Assert.That(await RunAsync("history on --keep 4w"), Does.EndWith("removed: history between 28 days and 365 days ago"));

        await RunAsync("snapshot schedule --daily 7 --monthly 12");
        Assert.That(
            await RunAsync("snapshot schedule --hourly 2 --monthly 0"),
            Is.EqualTo("kept: 2 hourly, 7 daily, 0 weekly, 0 monthly snapshots\nremoved: 12 of 12 monthly snapshots, the oldest"));
    }

    [Test]
    public async Task A_restore_counts_a_directory_that_moves_back_and_a_single_file()
    {
        await RunAsync("history on");
        await RunAsync("file mkdir /a");
        await AskAsync("PUT volumes/files/content?path=/a/f", new StringContent("text"));
        await RunAsync("snapshot create before");
        await RunAsync("file move /a /b");

        Assert.That(
            await RunAsync("restore / --at before --dry-run"),
            Does.StartWith("moved    /a\nDry run").And.EndWith("0 added, 0 changed, 0 removed, 1 moved back."));
        Assert.That(await RunAsync("restore / --at before"), Does.Contain("(1 file, ").And.Contain("0 removed, 1 moved back."));
    }

    [Test]
    public async Task A_restore_warns_of_old_permissions_and_explains_a_missing_path()
    {
        await RunAsync("history on");
        using var nfs = Mount();
        var directory = nfs.MkDir(nfs.Root, "team", mode: 0x1FF).Handle!.Value;
        await RunAsync("snapshot create open");
        await RunAsync("file mkdir /new");
        nfs.SetAttributes(directory, new() { Mode = 0x1C0 });

        foreach (var line in new[] { "restore /team --at open --dry-run", "restore /team --at open" })
            Assert.That(await RunAsync(line), Does.Contain("Owner, group, mode or ACL are reverted for 1 path:\n  /team\n"));

        await RunAsync("restore /files/team --at open", code: 1);
        Assert.That(Errors, Does.Contain("there was no directory /files. Paths are case-sensitive"));
        await RunAsync("restore /new --at open", code: 1);
        Assert.That(Errors, Does.Contain("/new did not exist at").And.Not.Contain("case-sensitive"));
        await RunAsync("restore /\uFFFD.txt --at open", code: 1);
        Assert.That(Errors, Does.Contain("not UTF-8"));
    }

    [Test]
    public async Task Mail_keeps_its_password_for_the_same_server_only()
    {
        await RunAsync("setting mail --to a@example.org", code: 1);
        await RunAsync($"setting mail 127.0.0.1:{FreePort.Find()} --from n@example.org --to a@example.org --user nas --password-stdin", Password);
        Assert.That(await RunAsync("setting mail --to b@example.org"), Does.Contain("from n@example.org to b@example.org").And.EndWith("as nas."));

        var other = $"localhost:{FreePort.Find()}";
        await RunAsync($"setting mail {other}", code: 1);
        Assert.That(Errors, Does.Contain("password is required"));
        Assert.That(
            await RunAsync($"setting mail {other} --from n@example.org --to a@example.org --no-tls"),
            Does.EndWith("removed: STARTTLS\nremoved: authentication as nas"));
        await RunAsync("setting remove mail");
    }

    [Test]
    public async Task A_snapshot_wins_over_a_time()
    {
        await RunAsync("history on");
        await RunAsync("file mkdir @eaDir");
        await RunAsync("snapshot create 10m");
        await RunAsync("file remove @eaDir");
        Assert.That(await RunAsync("file list / --at 10m"), Does.Contain("@eaDir/"));
    }

    [Test]
    public async Task Groups_are_named_in_any_case()
    {
        await RunAsync("group add Staff --gid 500");
        await RunAsync("group add STAFF", code: 1);
        await RunAsync("user add ann --gid staff --groups 7,Staff --password-stdin", Password + " ");
        Assert.That(Errors, Does.Contain("ends with a space"));
        Assert.That(await RunAsync("user set ann --role viewer"), Does.EndWith("primary group Staff (500); other groups 7, Staff (500); role viewer"));
        Assert.That(await RunAsync("user set ann --groups twin"), Does.EndWith("groups twin (602); role viewer\nremoved: membership of group 7"));
        Assert.That(await RunAsync("user set ann --groups Twin"), Does.Contain("groups Twin (601)").And.EndWith("membership of group twin (602)"));

        await RunAsync("user set ann --groups TWIN", code: 2);
        Assert.That(Errors, Does.Contain("Twin or twin"));
        await RunAsync("user set ann --groups staf", code: 2);
        Assert.That(Errors, Does.Contain("did you mean 'Staff'?"));
    }

    [Test]
    public async Task A_gid_is_not_given_again()
    {
        await RunAsync("group add first --gid 10000");
        await RunAsync("group delete FIRST");
        await RunAsync("user add bob --groups 10001 --password-stdin", Password);
        Assert.That(await RunAsync("user delete bob"), Is.EqualTo("removed user bob"));
        Assert.That(await RunAsync("group add second"), Is.EqualTo("added second, gid 10002"));
    }

    [Test]
    public async Task Commands_print_JSON()
    {
        string[] lines =
        [
            "status", "history on", "history", "verify", "volume list", "snapshot create json", "snapshot list", "snapshot delete json",
            "snapshot schedule", "deleted", "file mkdir /json", "quota set directory /json --hard 1G", "quota remove directory /json",
            "user set nas", "user enable nas", "token create json --role admin --days 1y", "token revoke json", "setting audit-reads off",
        ];
        foreach (var line in lines) Assert.That(JsonNode.Parse(await RunAsync(line + " --json")), Is.Not.Null, line);
    }

    [TestCase("status")]
    [TestCase("verify")]
    public async Task A_report_is_never_of_another_gateway_than_the_one_named(string command)
    {
        var other = Path.Combine(Options.Process.DataDirectory, "other-secret");
        SharedSecret.LoadOrCreate(other);
        await RunAsync($"{command} --secret-file {other}", code: 1);
        Assert.That(Errors, Does.Contain("another secret"));
    }

    // Earlier versions allowed groups that differ only by case.
    protected override void Prepare()
    {
        using var control = EmbeddedControlPlane.Open(ClusterControl.DirectoryIn(Options.Process.DataDirectory));
        control.CompareAndSetAsync(AdministrationRecord.Key, 0, """{"groups":{"Twin":601,"twin":602}}""", default).AsTask().GetAwaiter().GetResult();
    }
}
