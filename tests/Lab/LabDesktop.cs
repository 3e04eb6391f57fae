namespace Gateway.Lab;

/// <summary>Avahi on a host of a segment, with a bus and a host name of its own, and the programs that look for servers.</summary>
internal sealed class LabDesktop : IDisposable
{
    private static readonly TimeSpan StartMax = TimeSpan.FromMinutes(1);

    private readonly List<HostProcess> _processes = [];
    private readonly IReadOnlyList<string> _prefix;
    private readonly string _directory;

    public LabDesktop(LabSegment segment, int host, string directory)
    {
        _directory = Directory.CreateDirectory(directory).FullName;
        _prefix = [.. segment.PrefixOf(host), "env", $"DBUS_SYSTEM_BUS_ADDRESS=unix:path={_directory}/bus", "no_proxy=*"];
    }

    public HostProcess Avahi { get; private set; } = null!;

    /// <summary>Returns the line in which Avahi tells the name that it has got.</summary>
    public async Task<string> StartAsync(string hostName)
    {
        File.WriteAllText($"{_directory}/avahi.conf", $"[server]\nhost-name={hostName}\nuse-ipv6=yes\n[wide-area]\nenable-wide-area=no\n");
        File.WriteAllText($"{_directory}/bus.conf", $"""
            <busconfig>
              <listen>unix:path={_directory}/bus</listen>
              <policy context="default"><allow own="*"/><allow send_destination="*"/><allow receive_sender="*"/></policy>
            </busconfig>
            """);
        await Start("dbus-daemon", "--nofork", "--print-address", $"--config-file={_directory}/bus.conf").LineAsync("unix:", StartMax);

        // Its pid file has a fixed place.
        Avahi = Start(
            "unshare", "--mount", "sh", "-c", "mount -t tmpfs tmpfs /run && exec avahi-daemon --no-drop-root --no-chroot --no-rlimits -f \"$0\"",
            $"{_directory}/avahi.conf");
        return await Avahi.LineAsync("Server startup complete", StartMax);
    }

    /// <summary>Ends Avahi, which says goodbye. Two of them on one host would fight over its addresses.</summary>
    public async Task StopAsync()
    {
        Avahi.Signal(Signals.Terminate);
        Assert.That(await Avahi.EndAsync(StartMax), Is.Not.Null);
    }

    /// <summary>Starts wsdd as a client, which logs each computer whose metadata it has fetched.</summary>
    public HostProcess StartWsdd() => Start("wsdd", "--discovery", "--no-host", "--verbose", "--shortlog", "--interface", LabSegment.Device);

    /// <summary>The instances of a service, each as <c>name host port texts</c>.</summary>
    public List<string> Browse(string service) =>
    [
        .. Run("avahi-browse", "--resolve", "--terminate", "--parsable", "--no-db-lookup", $"{service}._tcp").Split('\n')
            .Select(line => line.Split(';'))
            .Where(fields => fields[0] == "=" && fields[1] == LabSegment.Device)
            .Select(fields => $"{fields[3]} {fields[6]} {fields[8]} {fields[9]}".TrimEnd()).Distinct(),
    ];

    /// <summary>The address of a name, or the error.</summary>
    public string Resolve(string name, string family = "-4") => Run("avahi-resolve", family, "--name", name).Trim().Split('\t')[^1];

    public HostProcess Start(params string[] command)
    {
        _processes.Add(new HostProcess([.. _prefix, .. command]));
        return _processes[^1];
    }

    public string Run(params string[] command) => HostCommand.Try(_prefix[0], [.. _prefix.Skip(1), .. command]).Output;

    public void Dispose()
    {
        foreach (var process in _processes) process.Dispose();
    }
}
