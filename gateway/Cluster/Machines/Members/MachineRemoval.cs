using Gateway.Cluster.Machines.Etcd;
using Gateway.Replication.Control;
using Microsoft.Extensions.Logging;

namespace Gateway.Cluster.Machines.Members;

/// <summary>Deletes the records of machines that are leaving, once nothing depends on them. Not thread-safe.</summary>
/// <remarks>Several gateways may do this at the same time.</remarks>
internal sealed class MachineRemoval(IControlPlane control, EtcdSource etcd, TimeProvider time, ILogger logger)
{
    /// <summary>The owner of a volume changes its record first, and then tells the nodes that left to delete their copies.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);

    /// <summary>Since when each machine, by its key, has been seen without copies.</summary>
    private Dictionary<string, long> _freeSince = [];

    public static bool IsOutOfEtcd(EtcdReport report, string machine) => report.HasQuorum && report.RoleOf(machine) == EtcdRole.Client;

    /// <param name="serving">The gateways that serve volumes.</param>
    /// <exception cref="ControlPlaneException">Some of the steps may be left.</exception>
    public async Task FinishAsync(MachineView known, IEnumerable<string?> serving, CancellationToken cancellation)
    {
        var free = known.Machines.Where(machine => IsFree(known, machine) && !serving.Contains(machine.Name)).ToList();
        _freeSince = free.DistinctBy(machine => machine.Key)
            .ToDictionary(machine => machine.Key, machine => _freeSince.GetValueOrDefault(machine.Key, time.GetTimestamp()));
        foreach (var seen in free.Where(machine => time.GetElapsedTime(_freeSince[machine.Key]) >= Grace))
        {
            if (!IsOutOfEtcd(await etcd.ReadAsync(cancellation), seen.Name)) continue;

            var view = await MachineView.ReadAsync(control, cancellation);
            if (view.Find(seen.Name) is not { } machine || !IsFree(view, machine)) continue;

            await new NodeDisposal(control).ForgetAsync(machine, cancellation);
            await new MachineRecords(control).DeleteAsync(machine.Name, cancellation);
            Log.MachineRemoved(logger, machine.Name);
        }
    }

    private static bool IsFree(MachineView view, MachineRecord machine) =>
        machine.State == MachineState.Leaving && view.Volumes.Values.All(volume =>
            machine.Nodes.All(node => !MachineView.Uses(volume, node.Name) || SpreadRemoval.IsWrittenOff(volume, node.Name)));
}
