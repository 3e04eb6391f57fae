using System.Net;
using System.Net.Sockets;
using Gateway.Cli;
using Gateway.Cli.Processes;
using Gateway.EtcdServer;
using Gateway.Tests.Hosting;
using Gateway.Tests.Nfs.Rpc;

namespace Gateway.Tests.Cli.Backups;

[Category("Slow")]
public sealed class RehearsalTests : FireFixture
{
    [Test]
    public async Task A_restored_site_sends_nothing_until_it_is_resumed()
    {
        using var receiver = new TcpListener(IPAddress.Loopback, 0);
        receiver.Start();
        await using (await StartAsync())
        {
            await AddBackupAsync();
            await CallAsync("setting set webhook", $"http://{receiver.LocalEndpoint}/hook");
            await CallAsync($"setting set mail {receiver.LocalEndpoint} --from nas@example.org --to ops@example.org --no-tls");
            await CallAsync("backup sync");
        }

        while (receiver.Pending()) receiver.AcceptSocket().Dispose();
        var objects = Describe();
        Burn();
        await ReadAsync("restore");
        await using var restored = await StartAsync();
        await AwaitAlertAsync("rehearsal");
        await WriteFilesAsync();

        Assert.That(await CallAsync("setting list"), Does.Not.Contain("127.0.0.1"));
        Assert.That(await FailAsync($"backup add {Outside}/other"), Does.Contain("rehearsal"));
        Assert.That(await FailAsync("backup resume", ExitCode.Usage), Does.Contain("nothing was changed"));
        Assert.That(receiver.Pending(), Is.False);
        Assert.That(Describe(), Is.EqualTo(objects));

        await CallAsync("backup resume --yes");
        await CallAsync("backup sync");
        Assert.That(await CallAsync("setting show mail"), Does.Contain("127.0.0.1"));
        Assert.That(Describe(), Is.Not.EqualTo(objects));
    }

    [Test]
    public async Task The_real_site_keeps_its_backup_until_another_is_resumed_and_then_keeps_only_its_clients()
    {
        var (data, port) = (Path.Join(Outside, "second"), FreePort.Find());
        await using var real = await StartAsync();
        await AddBackupAsync();
        await CallAsync("backup sync");
        await RunAsync(ExitCode.Success, $"backup restore {Disk} --key-file {KeyFile}", data: data);
        var options = LocalGateway.Options(data);
        options = options with { Process = options.Process with { SecretFile = Path.Join(data, "secret") }, HttpPort = port };
        await using var second = new Server(stop => UpProcess.RunAsync(options, nodeCount: 3, witness: false, stop));
        await Eventually.HoldsAsync(async () => await Gateway.Cli.CommandLine.RunAsync(["file", "mkdir", "/second", "--data", data, "--http-port", $"{port}"], _ => null) == 0);

        await WriteFilesAsync();
        await CallAsync("backup sync");

        await RunAsync(ExitCode.Success, $"backup resume --yes --http-port {port}", data: data);
        await RunAsync(ExitCode.Success, $"backup sync --http-port {port}", data: data);
        await PutAsync("/stray", "after the takeover");
        Assert.That(await FailAsync("backup sync"), Does.Contain("has taken over the backup"));
        await AwaitAlertAsync("taken over by another site");
        await CompareFilesAsync();

        await ReadAsync("extract", Path.Join(Outside, "latest"));
        Assert.That(Directory.GetFileSystemEntries(Path.Join(Outside, "latest")).Select(Path.GetFileName), Is.EqualTo((string[])["second"]));
    }

    private List<string> Describe() => ListObjects().ConvertAll(file => $"{file.FullName} {file.LastWriteTimeUtc.Ticks}");
}
