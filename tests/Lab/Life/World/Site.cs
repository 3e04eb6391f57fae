using System.Globalization;
using Gateway.Lab.Scenarios;

namespace Gateway.Lab.Life.World;

/// <summary>
/// Machines with their own disks and clocks. They reach each other over <c>eth0</c>, and the clients over <c>eth1</c> and a second switch.
/// </summary>
internal sealed class Site : IDisposable
{
    public const string ServiceAddress = "10.79.0.250";

    private const string ClientBridge = "br2";

    private readonly List<Machine> _machines = [];
    private readonly string _disks;
    private readonly string _clockLibrary;
    private int _numbers;
    private int _diskNumbers;
    private int _hosts = 10;
    private int _subnet;

    public Site()
    {
        // Programs in a network namespace have their own mounts. They see a disk that is mounted later only below a shared one.
        _disks = Directory.CreateDirectory(Lab.Directory["disks"]).FullName;
        HostCommand.Run("mount", "--bind", "--make-shared", _disks, _disks);
        _clockLibrary = WallClock.Build(Lab.Directory);
        AtSwitch("link", "add", ClientBridge, "address", "02:00:00:00:01:00", "up", "type", "bridge");
        AtSwitch("address", "add", "10.79.0.1/24", "dev", ClientBridge);
    }

    public LabMachines Lab { get; } = new();

    /// <summary>The machines that have the service address now.</summary>
    public IEnumerable<Machine> AddressHolders =>
        _machines.Where(machine => machine.IsOn && At(machine, "address").Contains($" {ServiceAddress}/", StringComparison.Ordinal));

    /// <summary>Waits until <c>up</c> or <c>join</c> is ready. False if it ends instead.</summary>
    /// <exception cref="FindingException">It does neither.</exception>
    public static async Task<bool> BecomesReadyAsync(HostProcess process)
    {
        if (!await Poll.UntilAsync(() => process.HasExited || IsReady(), LabMachines.StepMax))
            throw new FindingException($"A machine neither becomes ready nor ends:\n{process.Tail}");

        // Its last lines may still be on their way.
        if (process.HasExited) await process.EndAsync(LabMachines.StepMax);
        return !process.HasExited;

        bool IsReady() => process.Lines.Any(line => line.StartsWith("nasgate: ready", StringComparison.Ordinal));
    }

    /// <summary>A new machine, switched off and with an empty disk.</summary>
    public Machine Buy(int mebibytes, bool isWitness = false)
    {
        var number = ++_numbers;
        var clock = new WallClock(_clockLibrary, Lab.Directory[$"clock{number}"]);
        var machine = new Machine(number, isWitness, BuyDisk(mebibytes), clock);
        Lab.Environments[number] = clock.Environment;
        Lab.DataDirectories[number] = Path.Combine(machine.Disk.Point, "data");
        Renumber(machine);
        _machines.Add(machine);
        return machine;
    }

    /// <summary>From its next start, the machine has an address that none had before.</summary>
    public string Renumber(Machine machine) => Lab.Addresses[machine.Number] = $"10.77.{_subnet}.{++_hosts}";

    /// <summary>Addresses are in another subnet from now on.</summary>
    public void ChangeSubnet() => _subnet++;

    public LoopDisk BuyDisk(int mebibytes) => new(Path.Combine(_disks, $"disk{++_diskNumbers}"), mebibytes);

    /// <summary>Switches a machine off, and gives it an empty disk for its data directory.</summary>
    public void ReplaceDisk(Machine machine, int mebibytes)
    {
        PowerOff(machine);
        machine.Disk.Dispose();
        machine.Disk = BuyDisk(mebibytes);
        Lab.DataDirectories[machine.Number] = Path.Combine(machine.Disk.Point, "data");
    }

    public void RemoveAddedDisks(Machine machine)
    {
        PowerOff(machine);
        foreach (var disk in machine.AddedDisks) disk.Dispose();
        machine.AddedDisks.Clear();
    }

    public void Scrap(Machine machine)
    {
        RemoveAddedDisks(machine);
        machine.Disk.Dispose();
        _machines.Remove(machine);
    }

    /// <summary>Switches a machine on without starting Nasgate.</summary>
    public void Boot(Machine machine)
    {
        if (machine.IsOn) return;

        var inside = Lab.PrefixOf(machine.Number)[^1];
        var port = ClientPortOf(machine);
        AtSwitch("link", "add", port, "type", "veth", "peer", "name", "eth1", "address", HardwareOf(machine, 1), "netns", inside);
        AtSwitch("link", "set", port, "master", ClientBridge, "up");
        At(machine, "address", "add", $"10.79.0.{10 + machine.Number}/24", "dev", "eth1");
        At(machine, "link", "set", "eth1", "up");
        machine.IsOn = true;
        Assert.That(SpinWait.SpinUntil(() => At(machine, "link", "show", "eth1").Contains("state UP", StringComparison.Ordinal), LabMachines.StepMax));
    }

    /// <summary>Boots a machine and starts <c>up</c>, without waiting for it.</summary>
    public HostProcess PowerOn(Machine machine, params string[] more)
    {
        Boot(machine);
        return Lab.PowerOn(machine.Number, more);
    }

    /// <summary>Cuts the power of machines at one instant. Their disks lose what was not flushed.</summary>
    public void PowerOff(params IEnumerable<Machine> machines)
    {
        var running = machines.Where(machine => machine.IsOn).ToList();
        foreach (var machine in running)
        {
            SetClusterLink(machine, isUp: false);
            SetClientLink(machine, isUp: false);
        }

        foreach (var machine in running)
        {
            foreach (var disk in machine.Disks) disk.Thaw();
            Lab.PowerOff(machine.Number);
            (machine.IsOn, machine.IsFaulty) = (false, false);
            foreach (var disk in machine.Disks) disk.CutPower();
        }
    }

    public void SetClusterLink(Machine machine, bool isUp) => AtSwitch("link", "set", Lab.CableOf(machine.Number), isUp ? "up" : "down");

    public void SetClientLink(Machine machine, bool isUp) => AtSwitch("link", "set", ClientPortOf(machine), isUp ? "up" : "down");

    /// <summary>What one machine sends to another reaches a third, or nobody, until <see cref="EndDiversions"/>.</summary>
    public void Divert(Machine from, Machine to, Machine? receiver) => At(
        from, "neighbour", "replace", Lab.Addresses[to.Number], "lladdr",
        receiver is null ? "02:00:00:00:ff:ff" : HardwareOf(receiver, 0), "dev", "eth0", "nud", "permanent");

    /// <summary>What the clients send reaches this machine, until <see cref="EndDiversions"/>.</summary>
    public void DivertClients(Machine receiver) =>
        AtSwitch("neighbour", "replace", ServiceAddress, "lladdr", HardwareOf(receiver, 1), "dev", ClientBridge, "nud", "permanent");

    /// <summary>The bytes that a machine has sent to the others.</summary>
    public long CountSent(Machine machine) => long.Parse(
        HostCommand.Run("ip", [.. Lab.PrefixOf(machine.Number).Skip(1), "cat", "/sys/class/net/eth0/statistics/tx_bytes"]), CultureInfo.InvariantCulture);

    public void EndDiversions()
    {
        AtSwitch("neighbour", "flush", "dev", ClientBridge, "nud", "all");
        foreach (var machine in _machines.Where(machine => machine.IsOn)) At(machine, "neighbour", "flush", "dev", "eth0", "nud", "all");
    }

    public void Dispose()
    {
        foreach (var machine in _machines.ToList()) Scrap(machine);
        HostCommand.Run("umount", "--lazy", _disks);
        Lab.Dispose();
    }

    private static string HardwareOf(Machine machine, int device) =>
        string.Create(CultureInfo.InvariantCulture, $"02:00:00:00:{device:x2}:{machine.Number:x2}");

    private string ClientPortOf(Machine machine) => Lab.CableOf(machine.Number) + "c";

    private string At(Machine machine, params ReadOnlySpan<string> arguments) =>
        HostCommand.Run("ip", ["-n", Lab.PrefixOf(machine.Number)[^1], .. arguments]);

    private void AtSwitch(params ReadOnlySpan<string> arguments) => HostCommand.Run("ip", ["-n", Lab.Network.Prefix[^1], .. arguments]);
}
