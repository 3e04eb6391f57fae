using Gateway.Cluster.Machines.Members;
using Gateway.Cluster.Records;
using Gateway.Replication.Control;
using Gateway.Replication.Trays;

namespace Gateway.Cluster.Machines;

/// <summary>The nodes that volumes use.</summary>
internal static class VolumeNodes
{
    /// <summary>The members of every volume, with those that are joining or leaving it.</summary>
    /// <exception cref="ControlPlaneException">The control plane is unreachable, or a record cannot be read.</exception>
    public static async Task<IReadOnlyList<(string Volume, string Node)>> ListAsync(IControlPlane control, CancellationToken stop) =>
    [
        .. from volume in MachineView.ReadVolumes(await control.ListAsync(VolumeRecords.Prefix, stop))
        from node in MachineView.NodesOf(volume.Value)
        select (volume.Key, node),
    ];

    /// <summary>As <see cref="ListAsync"/>, without the lost nodes that do not vote. Trays name those until they are rebuilt.</summary>
    /// <inheritdoc cref="ListAsync" path="/exception"/>
    public static async Task<IReadOnlyList<(string Volume, string Node)>> ListExpectedAsync(
        IControlPlane control, CancellationToken stop) =>
    [
        .. from volume in MachineView.ReadVolumes(await control.ListAsync(VolumeRecords.Prefix, stop))
        from node in MachineView.NodesOf(volume.Value)
        where volume.Value.Layout?.Find(node) is not { State: StorageState.Lost }
            || volume.Value.AllMembers().Any(member => member.NodeId == node)
        select (volume.Key, node),
    ];

    /// <summary>A name for the node of a new machine. A volume may still list the node of a removed machine with the same name.</summary>
    /// <inheritdoc cref="ListAsync" path="/exception"/>
    public static async Task<string> ChooseNameAsync(
        IControlPlane control, string machine, IReadOnlyList<MachineRecord> others, CancellationToken cancellation)
    {
        var taken = others.SelectMany(other => other.Nodes).Select(node => node.Name).ToHashSet();
        taken.UnionWith((await control.ListAsync(NodeRecord.Prefix, cancellation)).Values.Keys.Select(k => k[NodeRecord.Prefix.Length..]));
        taken.UnionWith((await ListAsync(control, cancellation)).Select(used => used.Node));
        return Enumerable.Range(1, taken.Count + 1).Select(number => number == 1 ? machine : $"{machine}-{number}")
            .First(name => !taken.Contains(name));
    }
}
