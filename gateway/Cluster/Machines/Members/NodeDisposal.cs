using Gateway.Cluster.Records;
using Gateway.Replication.Control;

namespace Gateway.Cluster.Machines.Members;

/// <summary>Removes what the control plane knows of a node that no volume uses. Every step may be repeated.</summary>
internal sealed class NodeDisposal(IControlPlane control)
{
    /// <exception cref="ControlPlaneException">Some of the steps may be left.</exception>
    public async Task ForgetAsync(string node, CancellationToken cancellation)
    {
        await control.DeleteAsync(NodeRecord.Prefix + node, cancellation);
        await control.DeleteAsync(VersionRecord.NodePrefix + node, cancellation);

        var deleted = new DeletedVolumes(control);
        foreach (var volume in (await deleted.ListAsync(cancellation)).Where(volume => volume.Left.Contains(node)))
            await deleted.NoteNotifiedAsync(volume.Record.VolumeId, node, cancellation);

        foreach (var volume in MachineView.ReadVolumes(await control.ListAsync(VolumeRecords.Prefix, cancellation)).Keys)
            await ForgetDeclinedAsync(volume, node, cancellation);
    }

    /// <summary>Forgets all nodes of the machine, and the version of its gateway, which could hold back newer formats.</summary>
    /// <inheritdoc cref="ForgetAsync(string, CancellationToken)" path="/exception"/>
    public async Task ForgetAsync(MachineRecord machine, CancellationToken cancellation)
    {
        foreach (var node in machine.Nodes) await ForgetAsync(node.Name, cancellation);
        await control.DeleteAsync(VersionRecord.GatewayPrefix + machine.Name, cancellation);
    }

    // A later machine may have a node of the same name.
    private async Task ForgetDeclinedAsync(string volume, string node, CancellationToken cancellation)
    {
        var records = new VolumeRecords(control);
        while (await records.ReadAsync(volume, cancellation) is { Record.Declined: { } declined } found && declined.Contains(node))
        {
            var record = found.Record with { Declined = declined.Count == 1 ? null : [.. declined.Where(other => other != node)] };
            await records.CompareAndSetAsync(volume, found.Version, record, cancellation);
        }
    }
}
