using System.Text.Json.Nodes;
using Gateway.Cli.Processes;
using Gateway.Cluster.Records;
using Gateway.Nfs.Exports;
using Gateway.Protocol.Nfs3;
using Gateway.Released;

namespace Gateway.Tests.Cli;

/// <summary>The disasters of <c>up</c> that lose no node.</summary>
[Category("Slow")]
public sealed class RecoverTests : DisasterFixture
{
    private const string Password = "a password that is long enough\n";

    private static readonly string[] Lists = ["user list", "group list", "share list", "export list", "token list"];

    [Test]
    public async Task The_directory_of_the_gateway_is_lost()
    {
        List<string> before;
        await using (Up())
        {
            await WriteFilesAsync();
            await CallAsync("volume add hr");
            await WriteFilesAsync("hr");
            await AdministerAsync();
            before = await ListAsync(Lists);
            Assert.That(await RunAsync(ExitCode.Failure, "recover"), Does.Contain("stop it first"));
        }

        Lose("gateway");
        await using (Up())
        {
            await AwaitStatusAsync(volume => volume.Waits.Contains("nasgate recover", StringComparison.Ordinal));
            Assert.That(await RunAsync(ExitCode.Failure, $"volume add hr --http-port {HttpPort}"), Does.Contain("nasgate recover"));
        }

        var files = ListFiles();
        var planned = JsonNode.Parse(await RunAsync(ExitCode.Success, "recover --dry-run --json"))!["volumes"]!.AsArray();
        Assert.That(planned.Select(volume => $"{volume!["name"]} {volume["action"]}"), Is.EqualTo(["files rebuild", "hr rebuild"]));
        Assert.That(ListFiles(), Is.EqualTo(files));

        var nodes = ListFiles("node1");
        await RunAsync(ExitCode.Success, "recover");
        Assert.That(ListFiles("node1"), Is.EqualTo(nodes));
        Assert.That(await RunAsync(ExitCode.Success, "recover"), Does.Contain("Nothing was changed"));

        await using var again = Up();
        await CompareFilesAsync();
        await CompareFilesAsync("hr");
        Assert.That(await ListAsync(Lists), Is.EqualTo(before));
    }

    [Test]
    public async Task An_outdated_export_was_imported()
    {
        var export = Path.Combine(Data, "export.json");
        await using (Up())
        {
            await WriteFilesAsync();
            await CallAsync("user add mallory --password-stdin", Password);
        }

        await RunAsync(ExitCode.Success, $"cluster export {export}");
        Lose("node3");
        await using (Up())
        {
            await AwaitStatusAsync(volume => volume.State == "serving" && volume.Nodes.All(node => node is { State: "up", MatchIndex: > 0 }));
            await CallAsync("user remove mallory");
        }

        Lose("gateway");
        await RunAsync(ExitCode.Success, $"cluster import {export}");
        await using (Up()) await AwaitStatusAsync(volume => volume.Waits.Contains("nasgate recover", StringComparison.Ordinal));

        Assert.That(await RunAsync(ExitCode.Success, "recover"), Does.Contain("No acknowledged write is lost"));
        var kept = Path.Combine(Directory.GetDirectories(Data, "before-recovery-*").Single(), "cluster.json");
        Assert.That(await File.ReadAllTextAsync(kept), Does.Contain("mallory"));

        await using var again = Up();
        await CompareFilesAsync();
        Assert.That(await CallAsync("user list"), Does.Not.Contain("mallory"));
    }

    [Test]
    public async Task The_secret_is_lost([Values] bool withControlPlane)
    {
        string[] lists = ["group list", "share list", "export list"];
        List<string> before;
        string cluster;
        await using (Up())
        {
            await WriteFilesAsync();
            await AdministerAsync();
            before = await ListAsync(lists);
            cluster = (string)JsonNode.Parse(await CallAsync("status --json"))!["clusterId"]!;
        }

        File.Delete(SecretFile);
        if (withControlPlane) Lose("gateway");
        Assert.That(await RunAsync(ExitCode.Failure, "recover"), Does.Contain("--new-secret"));
        var files = ListFiles();
        await RunAsync(ExitCode.Success, "recover --new-secret --dry-run");
        await RunAsync(ExitCode.Usage, "recover --new-secret", "yes\n");
        Assert.That(ListFiles(), Is.EqualTo(files));

        await RunAsync(ExitCode.Success, "recover --new-secret", "new secret\n");
        Assert.That(await RunAsync(ExitCode.Success, "cluster export -"), Does.Contain($"\"{SidAuthority.Key}\": \"{cluster}\""));

        await using var again = Up();
        await CompareFilesAsync();
        Assert.That(await ListAsync(lists), Is.EqualTo(before));
        Assert.That(await CallAsync("token list --json"), Does.Not.Contain("backup"));
        var ann = JsonNode.Parse(await CallAsync("user show ann --json"))!;
        Assert.That($"{ann["uid"]} {ann["role"]}", Is.EqualTo(withControlPlane ? "1234 none" : "1234 operator"));
        await CallAsync("user passwd ann --password-stdin", Password);
    }

    [Test]
    public async Task Exports_of_a_lost_configuration_do_not_fall_back_to_the_default()
    {
        var export = ExportOptions.Default("files") with { Path = "/only" };
        await using (new Server(stop => UpProcess.RunAsync(Options with { Exports = [export] }, 3, witness: false, stop)))
            await WriteFilesAsync("only");

        await File.WriteAllTextAsync(Path.Combine(ClusterControl.DirectoryIn(Data), "control.json"), "damaged");
        Assert.That(await RunAsync(ExitCode.Success, "recover"), Does.Contain("The exports were in"));

        await using var again = Up();
        await CompareFilesAsync("only");
        Assert.That(TryMount("files"), Is.Null);
    }

    // The first has the record in its journal. In the second it is trimmed.
    [TestCase("aae9440", "recover")]
    [TestCase("9cc0faa", "recover --from node1,node2,node3 --yes")]
    public async Task Data_without_a_copy_of_the_records_comes_back_closed(string commit, string command)
    {
        ReleasedDirectory.Extract(commit, Data);
        Lose("gateway");
        if (command != "recover") Assert.That(await RunAsync(ExitCode.Failure, "recover"), Does.Contain("--from node1,node2,node3"));

        Assert.That(await RunAsync(ExitCode.Success, command), Does.Contain("export set /files"));

        await using var again = Up();
        await AwaitStatusAsync(volume => volume.State == "serving");
        Assert.That(await CallAsync("export list --json"), Does.Not.Contain("127."));
        await CallAsync("export set /files --client 127.0.0.1,rw,no_root_squash");
        using var share = await MountAsync();
        var read = share.Read(share.Lookup(share.Root, "pattern").Handle, 0, 1 << 19);
        Assert.That(read.Status, Is.EqualTo(Nfs3Status.Ok));
        Assert.That(read.Content.ToArray(), Is.EqualTo(Enumerable.Range(0, 1 << 19).Select(at => (byte)(at % 251)).ToArray()));
    }

    private async Task AdministerAsync()
    {
        await CallAsync("group add sales");
        await CallAsync("user add ann --uid 1234 --groups sales --role operator --password-stdin", Password);
        await CallAsync("share add team --options ro");
        await CallAsync("export set /files --client 127.0.0.1,ro,no_root_squash");
        await CallAsync("token add backup --role viewer");
        await CallAsync("quota set user 1234 --hard 1G");
    }

    private async Task<List<string>> ListAsync(string[] commands)
    {
        var lists = new List<string>();
        foreach (var command in commands) lists.Add(await CallAsync($"{command} --json"));

        // Not compared as a whole, because the usage may still be being counted.
        Assert.That(await CallAsync("quota list --json"), Does.Contain($"\"hardBytes\": {1 << 30}"));
        return lists;
    }
}
