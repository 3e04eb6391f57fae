using System.Globalization;

namespace Gateway.Lab.Guides;

/// <summary>
/// The network of the manual, 10.0.0.0/24, so that its commands run as they are printed. A server is a set of namespaces, and a client is a
/// guest kernel.
/// </summary>
internal sealed class GuideSite : IDisposable
{
    private static readonly TimeSpan StartMax = TimeSpan.FromSeconds(90);

    private readonly LabDirectory _directory = new();
    private readonly LabNetwork _switch = new();
    private readonly Dictionary<int, (LabNetwork Network, HostProcess Shell)> _servers = [];
    private readonly List<GuestKernel> _clients = [];

    public static string AddressOf(int host) => string.Create(CultureInfo.InvariantCulture, $"10.0.0.{host}");

    public async Task<GuideComputer> AddServerAsync(int host)
    {
        var work = _directory[PortOf(host)];
        Directory.CreateDirectory(work);
        Directory.CreateSymbolicLink(Path.Combine(work, "guest"), Path.Combine(LabRun.Repository, "tests/Lab/guest"));
        var network = new LabNetwork();
        var shell = new HostProcess(
            [.. network.Prefix, "unshare", "--uts", "--mount", "--propagation", "private", "bash", Path.Combine(work, "guest/guide.sh")],
            new Dictionary<string, string> { ["LAB_WORK"] = work, ["LAB_PROGRAM"] = LabRun.Program, ["LAB_REPOSITORY"] = LabRun.Repository, ["LC_ALL"] = "C.UTF-8" });
        _servers.Add(host, (network, shell));

        _switch.Plug(network, PortOf(host), AddressOf(host));

        var ready = Path.Combine(work, "mark.ready");
        await Poll.UntilAsync(() => File.Exists(ready) || shell.HasExited, StartMax);
        Assert.That(ready, Does.Exist, shell.Tail);
        return new GuideComputer(work);
    }

    public async Task<GuideComputer> AddClientAsync(int host)
    {
        var guest = await GuestKernel.BootAsync(_switch, _switch.AddGuest().Tap, AddressOf(host), AddressOf(1), _directory[PortOf(host)], "guide.sh");
        _clients.Add(guest);
        Assert.That(await guest.MarkedAsync("ready", StartMax), Is.True, () => File.ReadAllText(Path.Combine(guest.Work, "out")));
        return new GuideComputer(guest.Work);
    }

    /// <summary>The server disappears without closing its connections.</summary>
    public void PowerOff(int host)
    {
        Ip(_switch, "link", "set", PortOf(host), "down");
        _servers.Remove(host, out var server);
        server.Network.Dispose();
        server.Shell.Dispose();
    }

    public void Dispose()
    {
        foreach (var client in _clients) client.Dispose();
        foreach (var host in _servers.Keys.ToList()) PowerOff(host);
        _switch.Dispose();
        _directory.Dispose();
    }

    private static string PortOf(int host) => string.Create(CultureInfo.InvariantCulture, $"host{host}");

    private static void Ip(LabNetwork network, params ReadOnlySpan<string> arguments) => HostCommand.Run("ip", ["-n", network.Prefix[^1], .. arguments]);
}
