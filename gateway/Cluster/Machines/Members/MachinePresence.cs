using System.Text.Json;
using Gateway.Cluster.Machines.Disks;
using Gateway.Cluster.Machines.Twins;
using Gateway.Replication.Control;
using Gateway.Replication.Standby;

namespace Gateway.Cluster.Machines.Members;

/// <summary>Keys <c>alive/machines/NAME</c>: the machine is running. A witness has no gateway whose presence could show that.</summary>
internal sealed class MachinePresence : IAsyncDisposable
{
    public const string Prefix = "alive/machines/";

    /// <summary>A new leader of etcd gives each presence its whole time to live again.</summary>
    public static readonly TimeSpan ExpiryMax = TimeSpan.FromSeconds(25);

    private static readonly TimeSpan TimeToLive = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LookAgain = TimeSpan.FromMilliseconds(250);

    private readonly Lock _gate = new();
    private readonly TwinWatch _twins;
    private readonly DiskWatch? _disks;
    private readonly Announcement _announcement;
    private long _turn;

    public MachinePresence(IControlPlane control, string machine, TwinWatch twins, TimeProvider time, DiskWatch? disks = null)
    {
        (_twins, _disks) = (twins, disks);
        lock (_gate) _announcement = new Announcement(control, Prefix + machine, Format(), TimeToLive, IsOver, time);
        twins.Changed += Publish;
        disks?.Changed += Publish;
        Publish();
    }

    /// <summary>The names of the machines in a view of <see cref="Prefix"/>.</summary>
    public static IReadOnlySet<string> Read(ControlView view) => view.Values.Keys.Select(key => key[Prefix.Length..]).ToHashSet();

    /// <summary>Where machines have seen a copy of themselves, by their names.</summary>
    public static IReadOnlyDictionary<string, string> ReadTwins(ControlView view) => view.Values
        .Select(pair => (Name: pair.Key[Prefix.Length..], Parse(pair.Value.Json).Twin)).Where(machine => machine.Twin is not null)
        .ToDictionary(machine => machine.Name, machine => PlainText.Of(machine.Twin!));

    /// <summary>Waits for the presence of a machine to expire. True if it is still there afterwards, so that the machine runs.</summary>
    /// <exception cref="ControlPlaneException">The control plane is unreachable.</exception>
    public static async Task<bool> OutlastsAsync(
        IControlPlane control, string machine, TimeSpan patience, TimeProvider time, CancellationToken cancellation)
    {
        var wait = new BoundedWait(patience, LookAgain, time);
        while (await control.ReadAsync(Prefix + machine, cancellation) is not null)
        {
            if (!await wait.TryPauseAsync(cancellation)) return true;
        }

        return false;
    }

    /// <summary>The disks that running machines cannot use, by the names of the machines that have any.</summary>
    public static IReadOnlyDictionary<string, IReadOnlyList<FailedDisk>> ReadDisks(ControlView view) => view.Values
        .Select(pair => (Name: pair.Key[Prefix.Length..], Disks: Clean(Parse(pair.Value.Json).Disks ?? [])))
        .Where(machine => machine.Disks.Count > 0).ToDictionary(machine => machine.Name, machine => machine.Disks);

    public ValueTask DisposeAsync()
    {
        _twins.Changed -= Publish;
        _disks?.Changed -= Publish;
        return _announcement.DisposeAsync();
    }

    private static IReadOnlyList<FailedDisk> Clean(IEnumerable<FailedDisk?> disks) =>
    [
        .. disks.OfType<FailedDisk>().Take(MachineNode.SlotsMax + 1)
            .Select(disk => disk with { Path = PlainText.Of(disk.Path), Cause = PlainText.Of(disk.Cause) }),
    ];

    private static PresenceRecord Parse(string json)
    {
        try
        {
            return JsonSerializer.Deserialize(json, MachineJson.Default.PresenceRecord) ?? new();
        }
        catch (JsonException)
        {
            // The key alone says that the machine runs.
            return new();
        }
    }

    // A value under this key was left by an earlier process of this machine, or is that of a twin, which shows by coming back.
    private bool IsOver(string json)
    {
        var found = Parse(json);
        _twins.Rule.HearPresence(new MachineRun(found.Run, found.Started), found.Turn);
        if (_twins.Rule.State != RunState.Running) return false;

        Interlocked.Increment(ref _turn);
        Publish();
        return true;
    }

    private void Publish()
    {
        lock (_gate) _announcement.Set(Format());
    }

    private string Format() => JsonSerializer.Serialize(
        new PresenceRecord(
            _twins.Rule.Run.Id, _twins.Rule.Run.StartedMilliseconds, Interlocked.Read(ref _turn), _twins.Rule.Twin, _disks?.Failed),
        MachineJson.Default.PresenceRecord);
}
