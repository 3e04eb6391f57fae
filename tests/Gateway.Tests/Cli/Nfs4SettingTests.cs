using System.Text.Json.Nodes;
using Gateway.Cli.Processes;
using Gateway.Cluster.Records;
using Gateway.Hosting;
using Gateway.Nfs.V4;
using Gateway.Replication.Control;
using Gateway.Replication.Control.Etcd;
using Gateway.Replication.Links;
using Gateway.Settings;
using Gateway.Tests.Identity.Users;
using Gateway.Tests.Nfs.Rpc;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Cli;

public sealed class Nfs4SettingTests : DisasterFixture
{
    [Test]
    public async Task It_raises_the_format_and_outlasts_a_restart()
    {
        await using (await StartAsync())
        {
            Assert.That(await ShowAsync(), Is.EqualTo((false, 90)));
            await CallAsync("setting set nfs4 off --silence 2min");
        }

        await using (await StartAsync()) await CallAsync("setting set nfs4 on");
        Assert.That(await ClusterFormatAsync(), Is.AtLeast(Nfs4Record.Need.Format));

        await using var again = await StartAsync();
        Assert.That(await ShowAsync(), Is.EqualTo((true, 120)));
        Assert.That(await CallAsync("setting show nfs4"), Does.StartWith("nfs4 is on").And.Contain("2 minutes"));
    }

    [Test]
    public async Task Switching_it_off_needs_consent()
    {
        await using var up = await StartAsync();
        await CallAsync("setting set nfs4 on");
        Assert.That(await RefuseAsync("setting set nfs4 off", ExitCode.Usage), Does.Contain("will get errors").And.Contain("--yes"));
        Assert.That((await ShowAsync()).IsOn);

        await CallAsync("setting set nfs4 off", "y\n");
        Assert.That((await ShowAsync()).IsOn, Is.False);
        await CallAsync("setting set nfs4 on");
        await CallAsync("setting set nfs4 off --yes");
        Assert.That((await ShowAsync()).IsOn, Is.False);
    }

    [Test]
    public async Task The_silence_is_from_the_lease_to_a_day()
    {
        await using var up = await StartAsync();
        foreach (var wrong in new[] { "14s", "86401s" })
            Assert.That(await RefuseAsync($"setting set nfs4 on --silence {wrong}"), Does.Contain("from 15 seconds to a day"));
        Assert.That(await ShowAsync(), Is.EqualTo((false, 90)));

        await CallAsync("setting set nfs4 on --silence 15s");
        Assert.That(await ShowAsync(), Is.EqualTo((true, 15)));
        await CallAsync("setting set nfs4 on --silence 1d");
        Assert.That(await ShowAsync(), Is.EqualTo((true, 86_400)));
    }

    [Test]
    public async Task It_is_listed_and_suggested_and_warns_about_setfacl()
    {
        await using var up = await StartAsync();
        Assert.That(await CallAsync("setting list"), Does.Match(@"nfs4\W+off"));
        Assert.That(await CallAsync("setting set nfs4 on"), Does.Contain("setfacl fails").And.Contain("vers=3"));
        Assert.That(await CallAsync("setting list"), Does.Match(@"nfs4\W+on"));
        Assert.That((bool?)JsonNode.Parse(await CallAsync("setting list --json"))!["nfs4"]!["on"], Is.True);
        string[] outputs =
        [
            await CallAsync("setting set --help"), await CallAsync("setting show --help"), await RefuseAsync("setting set", ExitCode.Usage),
            await RefuseAsync("setting set nfs44", ExitCode.Usage),
        ];
        Assert.That(outputs.Select(output => output.Replace("nfs44", "", StringComparison.Ordinal)), Has.All.Contain("nfs4"));
    }

    [Test]
    public async Task A_gateway_knows_it_from_its_start_and_follows_it()
    {
        using var directory = new ControlDirectory();
        await SharingRecords.SetAsync(directory.Control, Nfs4Record.Key, """{"on":true}""", default);
        var started = new TaskCompletionSource<GatewayParts>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var standby = StandBy(directory.Control, started);
        var server = (await started.Task).Server;
        Assert.That(server.Nfs4, Is.EqualTo(new Nfs4Options { IsOn = true }));

        await SharingRecords.SetAsync(directory.Control, Nfs4Record.Key, """{"on":false,"silenceSeconds":20}""", default);
        await Eventually.HoldsAsync(() => !server.Nfs4.IsOn);
        Assert.That(server.Nfs4.SilenceMax, Is.EqualTo(TimeSpan.FromSeconds(20)));
    }

    [Test]
    public async Task It_waits_for_the_last_gateway()
    {
        using var directory = new ControlDirectory();
        await using var older = await directory.Control.AnnounceAsync(
            "gateways/old", """{"address":"10.0.0.1:2049","format":9,"version":"0.9.0"}""", TimeSpan.FromMinutes(10), default);
        var started = new TaskCompletionSource<GatewayParts>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var standby = StandBy(directory.Control, started);
        var gateway = await started.Task;

        Assert.That(await RefuseAsync("setting set nfs4 on"), Does.Contain("needs Nasgate 0.10, but gateway old has an older version"));
        Assert.That((await directory.Control.ReadAsync(Nfs4Record.Key, default), gateway.Server.Nfs4.IsOn), Is.EqualTo(((ControlValue?)null, false)));
    }

    private async Task<Server> StartAsync()
    {
        var up = Up();
        await AwaitStatusAsync(volume => volume.State == "serving");
        return up;
    }

    /// <summary>A gateway without nodes, which takes the control plane for etcd.</summary>
    private Server StandBy(IControlPlane plane, TaskCompletionSource<GatewayParts> started) => new(async stop =>
    {
        using var host = new ProcessHost("test", NullLoggerFactory.Instance, TimeProvider.System);
        var secret = ClusterSecret.FromKey(SharedSecret.LoadOrCreate(SecretFile));
        var setup = new GatewaySetup(secret, host.Add("trust", () => new LinkTrust(secret)))
        {
            Control = host.Add("control", () => ClusterControl.Borrow(plane, secret.Cluster, TimeProvider.System, host.Loggers)),
            AddParts = (gateway, _) => host.AddStep("started", () => started.SetResult(gateway.Value)),
        };
        var options = Options with { Id = "gw1", Control = new ControlOptions { Etcd = new EtcdOptions { Endpoints = [] } } };
        return await GatewayProcess.RunAsync(host, options, setup, stop);
    });

    private Task<string> RefuseAsync(string command, int exitCode = ExitCode.Failure) => RunAsync(exitCode, $"{command} --http-port {HttpPort}");

    private async Task<(bool IsOn, int SilenceSeconds)> ShowAsync()
    {
        var shown = JsonNode.Parse(await CallAsync("setting show nfs4 --json"))!;
        return ((bool)shown["on"]!, (int)shown["value"]!["silenceSeconds"]!);
    }

    private async Task<int> ClusterFormatAsync() =>
        (int)JsonNode.Parse(await RunAsync(ExitCode.Success, "cluster export -"))!["values"]!["cluster"]!["format"]!;
}
