using System.Net;
using System.Text.Json;
using Gateway.Administration.Api;
using Gateway.Cluster.Reports;

namespace Gateway.Tests.Cli;

public sealed class VolumeEnsureTests : CommandFixture
{
    [Test]
    public async Task It_creates_what_is_missing_and_can_be_repeated()
    {
        var line = $"volume ensure files more=1 --nodes node1 --gateway {IPAddress.Loopback}:{Options.HttpPort} --yes";
        await RunAsync(line);
        await RunAsync(line);
        Assert.That((await ListAsync()).Select(volume => $"{volume.Name} {volume.Layout?.Protection}"), Is.EqualTo(["files ", "more 1"]));
    }

    [TestCase("files=3", "--yes")]
    [TestCase("files= --yes", "a protection is")]
    [TestCase("files --gateway nowhere", "HOST:PORT")]
    public async Task A_mistake_is_refused_without_waiting(string arguments, string reason)
    {
        await RunAsync($"volume ensure {arguments}", code: 2);
        Assert.That(Errors, Does.Contain(reason));
    }

    [Test]
    public async Task A_node_has_caught_up_when_the_owner_misses_nothing_on_it()
    {
        var volume = (await ListAsync())[0] with { State = "serving", CommittedIndex = 10_000 };
        var node = volume.Nodes[0] with { State = "up", OwedSlices = 0, MatchIndex = 9_990 };
        NodeReport[] states = [node, node with { State = "down" }, node with { OwedSlices = 1 }, node with { MatchIndex = 10 }];

        Assert.That(states.Select(one => UpdateReadiness.IsCaughtUp(node.Id, [volume with { Nodes = [one] }])), Is.EqualTo([true, false, false, false]));
        Assert.That(UpdateReadiness.IsCaughtUp("unused", [volume]));
        Assert.That(UpdateReadiness.IsCaughtUp(node.Id, [volume with { Role = "standby", Nodes = [node] }]), Is.False);
    }

    private async Task<List<VolumeReport>> ListAsync() => (await AskAsync("GET volumes")).Deserialize<List<VolumeReport>>(ApiJson.Options)!;
}
