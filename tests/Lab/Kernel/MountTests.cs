using System.Globalization;

namespace Gateway.Lab.Kernel;

/// <summary>mount(8) against two gateways that serve a volume each.</summary>
[TestFixture, Category("Lab")]
public sealed class MountTests
{
    private static readonly TimeSpan StepMax = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan ScriptMax = TimeSpan.FromMinutes(5);

    private string _made = "";
    private string _exported = "";
    private int _madeAt;
    private GuestReport _report = null!;

    [OneTimeSetUp]
    public async Task RunTheScript()
    {
        using var gateways = new LabGateways();
        using var directory = new LabDirectory();
        await gateways.StartAsync();
        var owner = await gateways.OwnerAsync("files", StepMax);

        var (code, output) = await gateways.Nasgate.RunAsync("volume", "create", "more", "--http-port", LabGateways.HttpPortOf(owner));
        Assert.That(code, Is.Zero, output);
        _made = output;
        _madeAt = await gateways.OwnerAsync("more", StepMax);
        var other = 1 - owner;
        if (_madeAt != other) await MoveAsync(gateways, other);

        _exported = await RunAtAsync(gateways, other, "export add /media --directory media --client *,ro");
        foreach (var command in new[] { "file mkdir /media", "history on", "snapshot create mon" }) await RunAtAsync(gateways, owner, command);
        using var guest = await GuestKernel.BootAsync(
            gateways.Network, directory, "mounts.sh",
            new Dictionary<string, string> { ["LAB_PORT"] = PortOf(owner), ["LAB_OTHER_PORT"] = PortOf(other) }, 256);
        _report = await guest.ReportAsync(ScriptMax);
    }

    [TestCase("through-links")]
    [TestCase("at-another-gateway")]
    [TestCase("two-exports")]
    [TestCase("of-a-snapshot")]
    public void Check(string name) => _report.AssertPassed(name);

    [Test]
    public void WhoMakesAVolumeIsToldWhereItIs()
    {
        var port = PortOf(_madeAt);

        // Only one of the gateways on this host has port 111.
        var options = $"{port}" == $"{Nasgate.NfsPort}" ? "" : $",proto=tcp,port={port},mountport={port},nolock";
        Assert.That(_made.Split('\n'), Does.Contain($"  mount -t nfs -o vers=3{options} {LabNetwork.HostAddress}:/more /mnt"));
    }

    [Test]
    public void AGatewayThatDoesNotServeTheVolumeWarnsOfAMissingDirectory() =>
        Assert.That(_exported, Does.Contain("the directory /media of the volume files does not exist"));

    private static async Task<string> RunAtAsync(LabGateways gateways, int gateway, string command)
    {
        var (code, output) = await gateways.Nasgate.RunAsync([.. command.Split(' '), "--http-port", LabGateways.HttpPortOf(gateway)]);
        Assert.That(code, Is.Zero, output);
        return output;
    }

    // A new volume goes to the gateway that serves the fewest, but only if that one has said that it is there.
    private static async Task MoveAsync(LabGateways gateways, int gateway)
    {
        var moved = await Poll.UntilAsync(
            async () => (await gateways.Nasgate.RunAsync("volume", "move", "more", "--to", $"gw{gateway}")).Code == 0, StepMax);
        Assert.That(moved, gateways.Tails);
        Assert.That(await gateways.OwnerAsync("more", StepMax), Is.EqualTo(gateway));
    }

    private static string PortOf(int gateway) => LabGateways.PortOf(gateway).ToString(CultureInfo.InvariantCulture);
}
