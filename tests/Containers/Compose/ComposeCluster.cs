using System.Net;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Docker.DotNet;
using DotNet.Testcontainers.Builders;
using DotNet.Testcontainers.Containers;
using Gateway.Lab;

namespace Gateway.Containers.Compose;

/// <summary>The cluster of <c>container/compose.yaml</c>, started and changed by <c>docker compose</c> as users do it.</summary>
internal sealed class ComposeCluster(DockerDaemon daemon) : IAsyncDisposable
{
    /// <summary>The address of the volume, on the gateway that owns it.</summary>
    public const string VolumeAddress = "172.30.77.50";

    private static readonly string[] Gateways = ["gateway1", "gateway2"];
    private static readonly string[] WithHealthCheck = ["etcd1", "etcd2", "etcd3", "node1", "node2", "node3", .. Gateways];

    /// <summary>As <c>exec -u 1654</c>. Root in a gateway's container may not read the secret.</summary>
    private static readonly string[] Nasgate = ["setpriv", "--reuid=1654", "--regid=1654", "--clear-groups", "nasgate"];

    private static readonly TimeSpan ServedMax = TimeSpan.FromMinutes(1);

    private readonly ComposeContainer _compose = WithHealthCheck
        .Aggregate(
            new ComposeBuilder(Images.Base).WithComposeFile(Path.Combine(LabRun.Repository, "container/compose.yaml")),
            (builder, service) => builder.WaitingFor(service, Wait.ForUnixContainer().UntilContainerIsHealthy()))
        .WaitingFor("prometheus", Wait.ForUnixContainer().UntilMessageIsLogged("ready to receive web requests"))
        .WithProjectNamePrefix("nasgate")
        .WithPull(false)
        .WithEnvironment("NASGATE_IMAGE", Images.Program)
        .WithEnvironment("ETCD_IMAGE", Images.Base)
        .WithEnvironment("PROMETHEUS_IMAGE", Images.Base)
        .WithEnvironment("CLIENT_IMAGE", Images.Client)
        .WithEnvironment("NASGATE_SECRET", daemon.Files["secret"])
        .Build();

    /// <summary>The device that connects the containers.</summary>
    public string Bridge => "br-" + Inspect("network", "nasgate", "{{.Id}}")[..12];

    /// <summary>Returns when all services are healthy and the volume is served.</summary>
    public async Task StartAsync()
    {
        var secret = daemon.Files["secret"];
        await File.WriteAllTextAsync(secret, Convert.ToHexString(RandomNumberGenerator.GetBytes(32)));
        HostCommand.Run("chown", "1654:1654", secret);
        HostCommand.Run("chmod", "0400", secret);
        await _compose.StartAsync();
        Assert.That(await Poll.UntilAsync(async () => await OwnerAsync() is not null, ServedMax), "a gateway serves the volume");
    }

    /// <summary><c>docker compose</c> with these words.</summary>
    public async Task<string> ComposeAsync(params string[] words)
    {
        var result = await _compose.ExecAsync(["docker", "compose", .. words]);
        Assert.That(result.ExitCode, Is.Zero, $"{string.Join(' ', words)}: {result.Stdout}{result.Stderr}");
        return result.Stdout;
    }

    /// <summary>A command in the container of a service; null when that does not run.</summary>
    public async Task<ExecResult?> RunAsync(string service, params string[] words)
    {
        try
        {
            return await _compose.GetServiceContainer(service).ExecAsync(words);
        }
        catch (DockerApiException refused) when (refused.StatusCode == HttpStatusCode.Conflict)
        {
            return null;
        }
    }

    /// <summary>A script in the container of a service, which must succeed; what it prints.</summary>
    public async Task<string> RunScriptAsync(string service, string script)
    {
        var result = await RunAsync(service, "sh", "-c", script);
        Assert.That(result?.ExitCode, Is.Zero, result?.Stdout + result?.Stderr);
        return result!.Value.Stdout;
    }

    /// <summary>A file for libnfs, as the first user of most Linux systems, who owns the root directory.</summary>
    public static string NfsFile(string name) => $"nfs://{VolumeAddress}/files/{name}?uid=1000&gid=1000";

    /// <summary>Where the host finds the data of a node.</summary>
    public string DirectoryOf(string node) => Inspect("volume", node, "{{.Mountpoint}}");

    /// <summary>The gateway that serves the volume, if one does.</summary>
    public async Task<string?> OwnerAsync()
    {
        foreach (var gateway in Gateways)
        {
            if (await VolumeAsync(gateway) is { } volume && Text(volume, "role") == "owner" && Text(volume, "state") == "serving")
                return gateway;
        }

        return null;
    }

    public static string OtherThan(string gateway) => Gateways.Single(other => other != gateway);

    /// <summary>Whether the gateway follows the owner without a delay.</summary>
    public async Task<bool> StandsByAsync(string gateway) =>
        await VolumeAsync(gateway) is { } volume && Text(volume, "role") == "standby" && (int?)volume["behindMilliseconds"] == 0;

    /// <summary>Whether the owner sees its nodes in these states, by their names.</summary>
    public async Task<bool> NodesAreAsync(string states)
    {
        if (await OwnedVolumeAsync() is not { } volume) return false;

        var nodes = volume["nodes"]!.AsArray().OrderBy(node => Text(node!, "id"), StringComparer.Ordinal);
        return string.Join(' ', nodes.Select(node => Text(node!, "state"))) == states;
    }

    /// <summary>Whether the owner owes slices to a node. It also moves content to slices by itself, some time after a write.</summary>
    public async Task<bool> OwesAsync() => await OwnedVolumeAsync() is { } volume && (long)volume["owedSlices"]! > 0;

    /// <summary>Whether all replicas are there and equal.</summary>
    public async Task<bool> VerifiesAsync() =>
        await OwnerAsync() is { } owner && await RunAsync(owner, [.. Nasgate, "verify"]) is { ExitCode: 0 };

    /// <summary>How many damaged copies the owner of the volume has found, and repaired.</summary>
    public async Task<(long Found, long Repaired)> DamageAsync()
    {
        var volume = (await OwnedVolumeAsync())!;
        return ((long)volume["damageFound"]!, (long)volume["damageRepaired"]!);
    }

    public async ValueTask DisposeAsync()
    {
        if (_compose.State == TestcontainersStates.Running)
        {
            var log = Path.Combine(LabRun.Repository, "artifacts/test/containers.services.log");
            Directory.CreateDirectory(Path.GetDirectoryName(log)!);
            await File.WriteAllTextAsync(log, await ComposeAsync("logs", "--no-color"));
        }

        await _compose.DisposeAsync();
    }

    /// <summary>The volume as its owner knows it; null while it has none.</summary>
    private async Task<JsonNode?> OwnedVolumeAsync() => await OwnerAsync() is { } owner ? await VolumeAsync(owner) : null;

    /// <summary>The volume as the gateway knows it; null while its container or its program does not answer.</summary>
    private async Task<JsonNode?> VolumeAsync(string gateway) =>
        await RunAsync(gateway, [.. Nasgate, "status", "--json"]) is { ExitCode: 0, Stdout: var status }
            ? JsonNode.Parse(status)!["volumes"]!.AsArray().SingleOrDefault()
            : null;

    private string Inspect(string kind, string name, string format)
    {
        var (code, output) = DockerDaemon.Docker(kind, "inspect", "-f", format, $"{_compose.ProjectName}_{name}");
        Assert.That(code, Is.Zero, output);
        return output.Trim();
    }

    private static string? Text(JsonNode node, string name) => (string?)node[name];
}
