using Gateway.Cluster.Machines;
using Gateway.Cluster.Records;
using Gateway.Replication.Salvage;

namespace Gateway.Cluster.Recovery;

/// <summary>Writes what a <see cref="RecoveryPlan"/> has decided to the control plane and the nodes.</summary>
internal sealed class RecoveryWriter(string data, RecoveryControl control, RemoteNodes remote, NodeSurvey nodes, TimeProvider time)
{
    /// <summary>
    /// Each step can be repeated, and no gateway serves a volume before its access rules are in place. The directory of a machine goes
    /// last, so that an interrupted recovery of one is started again.
    /// </summary>
    public async Task<string?> WriteAsync(RecoveryPlan plan, Guid cluster, Guid? formerCluster, CancellationToken cancellation)
    {
        var aside = new SetAside(data, time.GetUtcNow());
        foreach (var volume in plan.Forced) nodes.KeepLastFlush(volume);

        KeptNodes.Write(data, plan.Request.KeptNodes);
        var values = new RecoveredValues(plan, cluster, formerCluster);
        var settings = remote.Registrations(plan.Present).With(values.Settings());
        ControlValues[] steps = [settings.Where(key => key == SidAuthority.Key), settings, values.Volumes()];
        await control.WriteAsync(cluster, plan, steps, aside, cancellation);
        foreach (var node in nodes.Own) node.Assign(cluster, Renames(plan, node));
        foreach (var volume in plan.Forced)
        {
            foreach (var copy in volume.Survivors) await copy.FenceAsync(volume.Record!, cancellation);
        }

        var machine = new MachineDirectory(data);
        if (machine.ReadIdentity() is { } identity) FormerSettings.Keep(data, identity);
        if (plan.Request.IsMachine) aside.Move(machine.Root);
        return aside.Place;
    }

    private static bool Renames(RecoveryPlan plan, StoppedNode node) =>
        plan.Request.KeptNodes is null && (plan.Request.IsMachine || plan.Forced.Any(volume => Survives(node, volume)));

    private static bool Survives(StoppedNode node, PlannedVolume volume) => volume.Survivors.Any(copy => copy.Head.Node == node.Name);
}
