using System.Text.Json.Nodes;
using Gateway.Lab;

namespace Gateway.Containers.Kubernetes;

/// <summary>The pods of the manifests serve without a cluster, and the steps of containers.md change them.</summary>
[TestFixture]
public sealed class PodTests
{
    private const int PortmapProgram = 100000;
    private const int NsmProgram = 100024;

    private static readonly TimeSpan StepMax = TimeSpan.FromMinutes(2);

    [OneTimeSetUp]
    public Task PublishAsync() => Published.MakeAsync();

    [Test]
    public async Task PodsServeAndCanBeChanged([Values] bool overIPv6)
    {
        using var network = new PodNetwork(await Manifests.ReadAsync(Manifests.OfRepository), overIPv6);
        var (owner, standby) = await StartAsync(network);
        Assert.That(VolumesIn(await owner.RunAsync("status --json")).Single()!["nodes"]!.AsArray(), Has.Count.EqualTo(3));
        network.AssertAnswersDatagrams(owner, 111, PortmapProgram, 2);
        network.AssertAnswersDatagrams(owner, 2049, NsmProgram, 1);

        var (code, output) = await standby.TryAsync($"echo a password | {Pod.Program} user add alice --password-stdin");
        Assert.That(code, Is.Zero, output);
        Assert.That(await owner.RunAsync("user list"), Does.Contain("alice"), "the user is known at the other gateway");

        await AddAndRemoveANodeAsync(network, owner);
        await AddAGatewayAndAVolumeAsync(network, owner);
    }

    /// <summary>The gateway that is ready, and the one that stands by.</summary>
    private static async Task<(Pod Owner, Pod Standby)> StartAsync(PodNetwork network)
    {
        string[] more = ["etcd-3", "node-3", "gateway-2"];
        var pods = network.Pods.Where(pod => !more.Contains(pod.Name)).ToList();
        foreach (var pod in pods) network.Start(pod);

        Pod? owner = null;
        await Poll.UntilAsync(
            async () =>
            {
                foreach (var gateway in pods.Where(pod => pod.Set == "gateway"))
                {
                    if (await network.IsReadyAsync(gateway)) owner = gateway;
                }

                return owner is not null || pods.Any(pod => pod.HasEnded);
            },
            StepMax);
        var ended = pods.Where(pod => pod.HasEnded).Select(pod => $"{pod.Name} has ended: {pod.Tail}");
        Assert.That(ended, Is.Empty);
        Assert.That(owner, Is.Not.Null, "a gateway is ready");
        return (owner!, pods.Single(pod => pod.Set == "gateway" && pod != owner));
    }

    private static async Task AddAndRemoveANodeAsync(PodNetwork network, Pod owner)
    {
        var node = network["node-3"];
        network.Start(node);
        Assert.That(await Poll.UntilAsync(() => network.Accepts(node, 7001), StepMax), "node-3 is ready");

        // It can be added when it has registered.
        await EventuallyAsync(
            "node-3 joins",
            async () => await owner.TryAsync($"{Pod.Program} node add node-3 --wait") is (0, var nodes)
                && nodes.Contains("node-3", StringComparison.Ordinal));
        Assert.That(await owner.RunAsync("node remove node-3 --wait"), Does.Not.Contain("node-3"));
    }

    private static async Task AddAGatewayAndAVolumeAsync(PodNetwork network, Pod owner)
    {
        network.Start(network["gateway-2"]);
        await owner.RunAsync("volume create more");
        await EventuallyAsync(
            "a gateway serves the new volume",
            async () =>
            {
                foreach (var gateway in network.Pods.Where(pod => pod.Set == "gateway"))
                {
                    if (await ServesAsync(gateway, "more")) return true;
                }

                return false;
            });
        await owner.RunAsync($"volume move files --to {owner.Name}");
        await owner.RunAsync($"volume move more --to {owner.Name}");
        Assert.That(await ServesAsync(owner, "more") && await network.IsReadyAsync(owner), "both are where the Service leads");
        await owner.RunAsync("volume delete more --yes");
        Assert.That(await owner.RunAsync("volume list"), Does.Not.Contain("more"));
    }

    /// <summary>False also while the gateway does not answer.</summary>
    private static async Task<bool> ServesAsync(Pod gateway, string volume) =>
        await gateway.TryAsync($"{Pod.Program} status --json") is (0, var status)
        && VolumesIn(status).Any(known =>
            (string?)known!["name"] == volume && (string?)known["role"] == "owner" && (string?)known["state"] == "serving");

    private static JsonArray VolumesIn(string status) => JsonNode.Parse(status)!["volumes"]!.AsArray();

    private static async Task EventuallyAsync(string what, Func<Task<bool>> holds) =>
        Assert.That(await Poll.UntilAsync(holds, StepMax), what);
}
