using Gateway.Cluster.Records;
using Gateway.Replication;
using Gateway.Replication.Control;
using Gateway.Replication.Offline;
using Gateway.Settings;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Cluster.Recovery;

/// <summary>The control plane that a recovery reads, and then writes.</summary>
internal sealed class RecoveryControl(ControlOptions options, string data)
{
    /// <summary>The file is damaged, or is the one that a machine left behind when its values moved to etcd.</summary>
    private bool _isUnusable;

    public bool IsEtcd => options.Etcd is not null;

    /// <summary>Changes nothing, and creates nothing.</summary>
    /// <exception cref="OperationException">A gateway is running.</exception>
    /// <exception cref="ControlPlaneException">etcd is unreachable.</exception>
    public async Task<ControlValues> ReadAsync(Guid cluster, bool isMachine, CancellationToken cancellation)
    {
        if (!IsEtcd) return ReadFile(isMachine);

        using var control = Open(cluster);
        var view = await control.Plane.ListAsync("", cancellation);
        return view.Values.Keys.FirstOrDefault(ClusterDocument.IsPresence) is { } running
            ? throw OperationException.Conflict($"a gateway is running, or stopped moments ago: {running}; stop all gateways first")
            : ControlValues.Of(view);
    }

    /// <summary>Can be repeated after an interruption.</summary>
    /// <param name="steps">Written one after the other.</param>
    /// <exception cref="StartException">A gateway is running, or a value was changed meanwhile.</exception>
    public async Task WriteAsync(
        Guid cluster, RecoveryPlan plan, IEnumerable<ControlValues> steps, SetAside aside, CancellationToken cancellation)
    {
        if (_isUnusable) aside.Move(ClusterControl.DirectoryIn(data));

        using var control = Open(cluster);
        if (plan.Present.Where(key => key != ClusterRecord.Key && SavedRecords.IsKept(key)).All.Count > 0)
            aside.Write("cluster.json", new ClusterDocument(plan.Present.Cluster ?? cluster, plan.Present.All).Format());
        foreach (var values in steps)
        {
            if (values.All.Keys.Any(ControlValues.IsVolume)) await RemovePlaceholdersAsync(control.Plane, plan, cancellation);
            await ClusterImport.RunAsync(control.Plane, cluster, new ClusterDocument(cluster, values.All), overwrites: true, cancellation);
        }
    }

    private static async Task RemovePlaceholdersAsync(IControlPlane control, RecoveryPlan plan, CancellationToken cancellation)
    {
        foreach (var name in plan.Placeholders)
        {
            if (await new VolumeRecords(control).ReadAsync(name, cancellation) is not { } found) continue;
            if (found.Record.Epoch > 0 || !await control.DeleteAsync(VolumeRecords.Prefix + name, found.Version, cancellation))
                throw new StartException($"volume {name} was changed concurrently: stop all gateways, then try again");
        }
    }

    private ClusterControl Open(Guid cluster) =>
        ClusterControl.Open(options, data, cluster, BootTimeProvider.Instance, NullLoggerFactory.Instance);

    private ControlValues ReadFile(bool isMachine)
    {
        try
        {
            var values = ControlValues.Of(OfflineControl.Read(ClusterControl.DirectoryIn(data)));
            _isUnusable = isMachine || values.HasMoved;
            return _isUnusable ? ControlValues.None : values;
        }
        catch (ControlPlaneException)
        {
            // It is kept with what else is replaced.
            _isUnusable = true;
            return ControlValues.None;
        }
    }
}
