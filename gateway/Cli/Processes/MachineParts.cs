using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Certificates;
using Gateway.Cluster.Machines.Disks;
using Gateway.Cluster.Machines.Etcd;
using Gateway.Cluster.Machines.Joining;
using Gateway.Cluster.Machines.Members;
using Gateway.Cluster.Records;
using Gateway.Hosting.Nodes;
using Gateway.Settings;
using Gateway.Telemetry.Metrics;

namespace Gateway.Cli.Processes;

/// <summary>The parts that every machine of a cluster runs, also a witness.</summary>
/// <param name="founded">An etcd that runs already; null to start it.</param>
internal sealed class MachineParts(ProcessHost host, MachineDirectory directory, ProcessOptions options, ManagedEtcd? founded)
    : IAsyncDisposable
{
    /// <summary>Changes are seen at once. The interval only repairs files that were changed by hand.</summary>
    private static readonly TimeSpan UpdateInterval = TimeSpan.FromHours(1);

    private readonly CertificateFiles _files = new(directory);
    private ManagedEtcd? _founded = founded;
    private volatile bool _isRemoved;

    public MachineDirectory Directory => directory;

    /// <summary>As it was at the start.</summary>
    public MachineIdentity Identity =>
        field ??= directory.ReadIdentity() ?? throw new StartException($"{directory.IdentityFile} is missing");

    /// <summary>Null before <see cref="Add"/>.</summary>
    public Part<DiskWatch>? Disks { get; private set; }

    public bool IsRemoved => _isRemoved;

    public string RemovalNote =>
        $"the machine {Identity.Name} was removed from its cluster; to use this computer again, delete {directory.DataDirectory}";

    /// <param name="revoke">Gets all revoked keys, at the start and after each change.</param>
    public (Part<MachineNodes> Nodes, Part<ManagedEtcd> Etcd, Part<ClusterControl> Control, Part<MachineUpdates> Updates) Add(
        Action<IReadOnlySet<string>> revoke)
    {
        var (time, logger) = (options.Time, host.Logger);
        host.AddStep("check machine", stop => CheckAsync(revoke, stop));

        var twinParts = new TwinParts(host, directory, Identity, time);
        var twins = twinParts.AddSearch();

        // The nodes come before etcd. They need no control plane.
        var nodes = host.Add("nodes", () => new MachineNodes(directory, Identity, host.Loops, host.Loggers));
        host.AddStep("open nodes", _ => nodes.Value.OpenAsync(_files.ReadRevoked().Keys));
        twinParts.AddGuard(twins, nodes);
        host.Add("node metrics", () => new NodeMetrics(nodes.Value.Copies, time));
        host.AddStep("revocation list", RepairRevocationList);
        var etcd = host.Add("etcd", StartEtcdAsync).FailsBy(etcd => etcd.Failure, Log.EtcdFailed);
        var control = host.Add("control plane", () => ClusterControl.Borrow(etcd.Value.Plane, Identity.Cluster, time, host.Loggers));
        var updates = host.Add("machine updates", () => new MachineUpdates(
            directory, Identity, control.Value, nodes.Value, keys =>
            {
                nodes.Value.Revoke(keys);
                revoke(keys);
            }, Leave, time)).FailsBy(updates => updates.Displaced, Cluster.Machines.Twins.Log.Held);
        host.Add("machine watch", () => new Reconciler(
            "follow the record of this machine", control.Value.Plane, MachineRecord.Prefix, UpdateInterval,
            updates.Value.FollowRecordAsync, host.Loops, logger));
        host.Add("certificate watch", () => new Reconciler(
            "install certificates", control.Value.Plane, CertificateRecords.Prefix, UpdateInterval,
            updates.Value.FollowCertificatesAsync, host.Loops, logger));
        host.Add("removal inquiry", () => new RemovalInquiry(() => updates.Value.Identity, _files.ReadAuthority(), Leave, host.Loops));
        host.Add("unfinished move", () => new UnfinishedMove(directory, Identity, control.Value.Plane, host.Loops));
        var disks = Disks = host.Add(
            "disk watch", () => new DiskWatch(directory.DataDirectory, () => updates.Value.Identity.Own.Nodes, time, logger).Start());
        host.Add("machine presence", () => new MachinePresence(control.Value.Plane, Identity.Name, twins.Value, time, disks.Value));
        return (nodes, etcd, control, updates);
    }

    public ValueTask DisposeAsync() => _founded?.DisposeAsync() ?? ValueTask.CompletedTask;

    private async Task CheckAsync(Action<IReadOnlySet<string>> revoke, CancellationToken stop)
    {
        if (File.Exists(directory.RemovedFile)) throw new StartException(RemovalNote);
        if (!MachinePlace.IsOwn(Identity.Address))
            throw new StartException($"this machine has lost the address {Identity.Address} during its start: start it again");

        await ControlMove.RetireAsync(directory.DataDirectory, Identity.Cluster, stop);
        revoke(_files.ReadRevoked().Keys);
    }

    // A machine must start with a full disk too. The watch of the certificates tries again.
    private void RepairRevocationList()
    {
        try
        {
            _files.RepairRevocationList();
        }
        catch (IOException error)
        {
            Cluster.Machines.Log.NotRepaired(host.Logger, directory.RevocationFile, error.Message);
        }
    }

    private async Task<ManagedEtcd> StartEtcdAsync(CancellationToken stop) =>
        Interlocked.Exchange(ref _founded, null) ?? await ManagedEtcd.StartAsync(directory, Identity, host.Loops, host.Loggers, stop);

    // The files stay. They may be the only copy of something, if the wrong machine was removed.
    private void Leave()
    {
        if (Interlocked.Exchange(ref _isRemoved, true)) return;

        Log.MachineRemoved(host.Logger, Identity.Name);
        try
        {
            directory.Replace(directory.RemovedFile, "This machine was removed from its cluster.\n");
        }
        catch (IOException error)
        {
            Log.StopFailed(host.Logger, error);
        }

        host.Lifetime.Stop();
    }
}
