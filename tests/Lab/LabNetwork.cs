using System.Globalization;
using System.Net;
using Gateway.NfsClient;

namespace Gateway.Lab;

/// <summary>
/// A network namespace with a bridge: the host, where the product runs, is 10.77.0.1; guests are 10.77.0.2 and on.
/// </summary>
internal sealed class LabNetwork : IDisposable
{
    public const string HostAddress = "10.77.0.1";

    // Another server, to try the lab itself out, may have MOUNT elsewhere.
    private static readonly int? MountPort =
        int.TryParse(Environment.GetEnvironmentVariable("LAB_MOUNT_PORT"), CultureInfo.InvariantCulture, out var port)
            ? port
            : null;

    private readonly string _name;
    private int _guests;

    public LabNetwork()
    {
        _name = string.Create(CultureInfo.InvariantCulture, $"ngl-{LabRun.Name}-{LabRun.NextNumber()}");
        HostCommand.Run("ip", "netns", "add", _name);
        Inside("ip", "link", "set", "lo", "up");
        Inside("ip", "link", "add", "br0", "type", "bridge");
        Inside("ip", "addr", "add", HostAddress + "/24", "dev", "br0");
        Inside("ip", "link", "set", "br0", "up");
    }

    /// <summary>Command and leading arguments that run a program inside.</summary>
    public IReadOnlyList<string> Prefix => ["ip", "netns", "exec", _name];

    // `ip netns exec` mounts the files of this directory over those of /etc.
    private string Etc => "/etc/netns/" + _name;

    public static string AddressOf(int guest) => string.Create(CultureInfo.InvariantCulture, $"10.77.0.{guest + 1}");

    /// <summary>Programs that start inside from now on see this text in a file of /etc. The host's file stays as it is.</summary>
    public void ReplaceInEtc(string name, string text) => File.WriteAllText(Path.Combine(Directory.CreateDirectory(Etc).FullName, name), text);

    /// <summary>A tap for one more guest; the first guest is number 1.</summary>
    public (int Guest, string Tap) AddGuest()
    {
        var guest = ++_guests;
        var tap = string.Create(CultureInfo.InvariantCulture, $"tap{guest}");
        Inside("ip", "tuntap", "add", tap, "mode", "tap");
        Inside("ip", "link", "set", tap, "master", "br0", "up");
        return (guest, tap);
    }

    /// <summary>Turns <paramref name="machine"/> into a computer whose <c>eth0</c> is connected to the bridge of this network.</summary>
    /// <param name="port">The name of the cable's end at the bridge.</param>
    public void Plug(LabNetwork machine, string port, string address, string? hardwareAddress = null)
    {
        if (File.Exists($"{Etc}/resolv.conf")) machine.ReplaceInEtc("resolv.conf", File.ReadAllText($"{Etc}/resolv.conf"));
        machine.Inside("ip", "link", "delete", "br0");
        Inside("ip", "link", "add", port, "type", "veth", "peer", "name", "eth0", "netns", machine._name);
        Inside("ip", "link", "set", port, "master", "br0", "up");
        if (hardwareAddress is not null) machine.Inside("ip", "link", "set", "eth0", "address", hardwareAddress);
        machine.Inside("ip", "address", "add", address + "/24", "dev", "eth0");
        machine.Inside("ip", "link", "set", "eth0", "up");

        // The kernel may report the carrier a second later. A service starts only when the network is online.
        var isOnline = SpinWait.SpinUntil(
            () => HostCommand.Run("ip", "-n", machine._name, "link", "show", "eth0").Contains("state UP", StringComparison.Ordinal), TimeSpan.FromMinutes(1));
        Assert.That(isOnline, $"{address} has no carrier");
    }

    /// <summary>
    /// One more address of the host itself. When it is taken away again, whoever is connected to it is neither acknowledged
    /// nor told so, as by a machine that has lost its power.
    /// </summary>
    public void AddAddress(string address) => Inside("ip", "addr", "add", address + "/32", "dev", "lo");

    public void TakeAddressAway(string address) => Inside("ip", "addr", "del", address + "/32", "dev", "lo");

    /// <summary>Resets the connections to a port of the host at once, at both ends.</summary>
    public void BreakConnections(int port) => Inside("ss", "--kill", "--tcp", "state", "established", "dport", "=", $":{port}");

    /// <summary>Runs something that opens sockets, which then belong to this network.</summary>
    public T Enter<T>(Func<T> open) => NetworkNamespace.Enter("/var/run/netns/" + _name, open);

    /// <summary>A mounted share of the product under test, seen from the host.</summary>
    public NfsShare Mount(uint firstXid, int port = Nasgate.NfsPort, TimeSpan? replyMax = null, string path = "/files") =>
        Enter(() => NfsShare.Mount(
            new IPEndPoint(IPAddress.Parse(HostAddress), port),
            MountPort ?? port,
            path,
            firstXid,
            replyMax: replyMax));

    public void Dispose()
    {
        var (code, pids) = HostCommand.Try("ip", "netns", "pids", _name);
        if (code == 0)
        {
            foreach (var pid in pids.Split('\n', StringSplitOptions.RemoveEmptyEntries))
                Signals.Send(int.Parse(pid, CultureInfo.InvariantCulture), Signals.Kill);
        }

        HostCommand.Run("ip", "netns", "del", _name);
        if (Directory.Exists(Etc)) Directory.Delete(Etc, recursive: true);
    }

    private void Inside(params ReadOnlySpan<string> command) =>
        HostCommand.Run("ip", ["netns", "exec", _name, .. command]);
}
