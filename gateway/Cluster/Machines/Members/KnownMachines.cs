using Gateway.Cluster.Records;
using Gateway.Cluster.Reports;
using Gateway.Replication.Control;
using Gateway.Replication.Owner;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Cluster.Machines.Members;

/// <summary>Follows the machines of the cluster. The last view stays in use while the control plane is unreachable. Any thread.</summary>
internal sealed class KnownMachines : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private readonly ControlWatch[] _watches;
    private readonly TimeProvider _time;
    private volatile MachineView _view = MachineView.Empty;

    /// <param name="logger">Gets one warning when the machines cannot be followed. Others report the same about the volumes.</param>
    public KnownMachines(IControlPlane control, BackgroundLoops loops, ILogger logger)
    {
        _time = loops.Time;
        _watches =
        [
            Watch(MachineRecord.Prefix, (known, view) => known with { Machines = MachineView.ReadMachines(view) }, logger),
            Watch(MachinePresence.Prefix, WithPresences, NullLogger.Instance),
            Watch(VolumeRecords.Prefix, (known, view) => known with { Volumes = MachineView.ReadVolumes(view) }, NullLogger.Instance),
        ];

        ControlWatch Watch(string prefix, Func<MachineView, ControlView, MachineView> learn, ILogger warnings) =>
            new(control, prefix, (view, _) => LearnAsync(view, learn), loops, warnings);
    }

    /// <summary>Raised after each change of a cluster that has machines. Handlers must not block.</summary>
    public event Action? Changed;

    public MachineView View => _view;

    public EtcdSource Etcd { get; init; } = EtcdSource.None;

    /// <summary>From memory.</summary>
    public MachineSurvey Survey(IReadOnlyList<VolumeReport> volumes) => new(_view, volumes, Etcd.Last()) { Now = _time.GetUtcNow() };

    /// <summary>Without a majority, etcd keeps naming the last owner. That is believed only while a node hears an owner.</summary>
    public VolumeStatus Correct(VolumeStatus status) =>
        status is { Role: not "owner", Owner: { } owner, HearsOwner: false } && _view.Machines.Count > 0 && !Etcd.Last().HasQuorum
            ? status with
            {
                Owner = null,
                OwnerAddress = null,
                Waits = $"a majority of the machines: {owner} served it last, and may still do so if this machine is only cut off",
            }
            : status;

    /// <summary>True if the cluster has machines, and none with a gateway of this name.</summary>
    public bool IsRemoved(string gateway) => _view is { Machines.Count: > 0 } view && view.Find(gateway) is null;

    /// <summary>True if the gateway of this name should serve a volume only while no other can.</summary>
    public bool IsReluctant(string gateway) => _view.Find(gateway) is { Maintenance: true } or { State: MachineState.Leaving };

    public async ValueTask DisposeAsync()
    {
        foreach (var watch in _watches) await watch.DisposeAsync();
    }

    private static MachineView WithPresences(MachineView known, ControlView view) => known with
    {
        Online = MachinePresence.Read(view),
        Twins = MachinePresence.ReadTwins(view),
        FailedDisks = MachinePresence.ReadDisks(view),
    };

    private Task LearnAsync(ControlView view, Func<MachineView, ControlView, MachineView> learn)
    {
        lock (_gate) _view = learn(_view, view);
        if (_view.Machines.Count > 0) Changed?.Invoke();
        return Task.CompletedTask;
    }
}
