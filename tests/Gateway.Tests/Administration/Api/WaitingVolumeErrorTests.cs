using System.Text.Json.Nodes;
using Gateway.Cli.Processes;
using Gateway.Cluster.Records;
using Gateway.Replication.Control;
using Gateway.Replication.Quorum;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Administration.Api;

/// <summary>A volume that exists, but whose node has not registered, must not look deleted.</summary>
public sealed class WaitingVolumeErrorTests : ApiFixture
{
    [TestCase("GET volumes/{0}/quotas", 404)]
    [TestCase("GET volumes/{0}/files?path=/", 404)]
    [TestCase("GET volumes/{0}/deleted", 404)]
    [TestCase("GET volumes/{0}/snapshots", 409)]
    public async Task It_is_unavailable_and_an_unknown_one_is_not_found(string operation, int status)
    {
        Assert.That(await FailureOfAsync(operation.Replace("{0}", "waiting", StringComparison.Ordinal)), Is.EqualTo($"{status} unavailable"));
        Assert.That(await FailureOfAsync(operation.Replace("{0}", "none", StringComparison.Ordinal)), Is.EqualTo($"{status} notFound"));
    }

    protected override async Task RunGatewayAsync(CancellationToken stopping)
    {
        await RecordVolumeAsync();
        await GatewayProcess.RunAsync(Options with { Nodes = [] }, stopping);
    }

    protected override async Task<bool> IsReadyAsync()
    {
        try
        {
            return await StatusAsync("GET users") == 200;
        }
        catch (HttpRequestException)
        {
            // The port is not open yet.
            return false;
        }
    }

    private async Task RecordVolumeAsync()
    {
        using var control = ClusterControl.Open(
            Options.Control, Options.Process.DataDirectory, Secret.Cluster, TimeProvider.System, NullLoggerFactory.Instance);
        var record = VolumeRecord.Of(Guid.CreateVersion7(), [new VolumeMember("n9", 0)], "127.0.0.1:1", 2000);
        Assert.That(await new VolumeRecords(control.Plane).CompareAndSetAsync("waiting", 0, record, default), Is.Not.Null);
    }

    private async Task<string> FailureOfAsync(string operation)
    {
        using var response = await SendAsync(operation);
        return $"{(int)response.StatusCode} {JsonNode.Parse(await response.Content.ReadAsStringAsync())!["code"]}";
    }
}
