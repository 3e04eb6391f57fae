using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Gateway.Lab;

namespace Gateway.Containers.Compose;

/// <summary>The cluster as it comes up, and its clients that need no mount.</summary>
[TestFixture]
public sealed class ClusterTests
{
    private static readonly TimeSpan StepMax = TimeSpan.FromMinutes(1);

    /// <summary>A round of scrub, and the pause before the next.</summary>
    private static readonly TimeSpan ScrubMax = TimeSpan.FromMinutes(3);

    private static ComposeCluster Running => Cluster.Running;

    [OneTimeSetUp]
    public Task StartAsync() => Cluster.StartAsync();

    [Test]
    public async Task OneGatewayServesAndTheOtherStandsBy()
    {
        Assert.That(await Poll.UntilAsync(() => Running.NodesAreAsync("up up up"), StepMax), "the owner sees its nodes");
        var standby = ComposeCluster.OtherThan((await Running.OwnerAsync())!);
        Assert.That(await Poll.UntilAsync(() => Running.StandsByAsync(standby), StepMax), $"{standby} stands by");
    }

    /// <summary>The other form of the command, which the documentation promises too.</summary>
    [Test]
    public void TheOlderDockerComposeAcceptsTheFile()
    {
        var (code, output) = HostCommand.Try(
            "docker-compose", "-f", Path.Combine(LabRun.Repository, "container/compose.yaml"), "config", "-q");
        Assert.That(code, Is.Zero, output);
    }

    [Test]
    public Task FilesAreCopiedOverNfs()
    {
        var file = ComposeCluster.NfsFile("one");
        return Running.RunScriptAsync(
            "client",
            $"head -c 3M /dev/urandom >/tmp/one && nfs-cp /tmp/one '{file}' && nfs-cp '{file}' /tmp/two && cmp /tmp/one /tmp/two");
    }

    [Test]
    public async Task FilesAreCopiedOverSmbAndSeenOverNfs()
    {
        var owner = (await Running.OwnerAsync())!;
        await Running.ComposeAsync(
            "exec", "-T", "-u", "1654", owner, "sh", "-c", "echo Pass1word | nasgate user add alice --password-stdin");
        await Running.RunScriptAsync(
            "client",
            $"head -c 3M /dev/urandom >/tmp/three && smbclient -s /dev/null //{ComposeCluster.VolumeAddress}/files -U alice%Pass1word "
            + "-c 'put /tmp/three three; get three /tmp/four' && cmp /tmp/three /tmp/four");
        Assert.That(
            await Running.RunScriptAsync("client", $"nfs-ls '{ComposeCluster.NfsFile("")}'"),
            Does.Match(@" 3145728 three\n"));
    }

    /// <summary>A verification that finds nothing would prove nothing.</summary>
    [Test]
    public async Task AFlippedBitIsFoundAndMended()
    {
        Assert.That(await Poll.UntilAsync(Running.VerifiesAsync, StepMax), "verify is clean before");
        var marker = Convert.ToHexString(RandomNumberGenerator.GetBytes(32));
        await Running.RunScriptAsync(
            "client", $"yes {marker} | head -c 4M >/tmp/rot && nfs-cp /tmp/rot '{ComposeCluster.NfsFile("rot")}'");
        var before = await Running.DamageAsync();
        RottenFile.Flip(Running.DirectoryOf("node2"), "slices-*.segment", Encoding.ASCII.GetBytes(marker));

        // The owner may have found and mended it before it was asked.
        Assert.That(
            !await Running.VerifiesAsync() || (await Running.DamageAsync()).Found > before.Found, "the flipped bit is found");
        Assert.That(
            await Poll.UntilAsync(async () => (await Running.DamageAsync()).Repaired > before.Repaired, ScrubMax),
            "the flipped bit is mended");
        Assert.That(await Running.VerifiesAsync(), "verify is clean after");
    }

    [Test]
    public async Task PrometheusReadsAll()
    {
        using var http = new HttpClient(
            new SocketsHttpHandler { ConnectCallback = (context, _) => new(ConnectInside(context.DnsEndPoint)) });
        http.BaseAddress = new Uri("http://172.30.77.70:9090/api/v1/");
        async Task<JsonNode> AskAsync(string path) => (await http.GetFromJsonAsync<JsonNode>(path))!["data"]!;

        const string Expected =
            "etcd up, etcd up, etcd up, gateway up, gateway up, node up, node up, node up; rules ok; gateways that serve: 1";
        var seen = "";
        await Poll.UntilAsync(
            async () =>
            {
                var targets = Texts(
                    (await AskAsync("targets"))["activeTargets"]!, target => $"{target["labels"]!["job"]} {target["health"]}");
                var rules = Texts((await AskAsync("rules"))["groups"]![0]!["rules"]!, rule => $"{rule["health"]}").Distinct();
                var serving = Texts((await AskAsync("query?query=sum(nasgate_volume_serving)"))["result"]!, sum => $"{sum["value"]![1]}");
                seen = $"{string.Join(", ", targets)}; rules {string.Join(", ", rules)}; gateways that serve: {string.Join(", ", serving)}";
                return seen == Expected;
            },
            StepMax);
        Assert.That(seen, Is.EqualTo(Expected));
    }

    private static IEnumerable<string> Texts(JsonNode list, Func<JsonNode, string> text) =>
        list.AsArray().Select(item => text(item!)).Order(StringComparer.Ordinal);

    private static Stream ConnectInside(DnsEndPoint server) => Cluster.Daemon.Network.Enter(() =>
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Connect(IPAddress.Parse(server.Host), server.Port);
        return new NetworkStream(socket, ownsSocket: true);
    });
}
