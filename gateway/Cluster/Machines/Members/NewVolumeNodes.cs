using Gateway.Replication.Control;
using Gateway.Replication.Owner;
using Gateway.Replication.Owner.Peers;

namespace Gateway.Cluster.Machines.Members;

/// <summary>Finds the nodes for a new volume among the machines.</summary>
internal static class NewVolumeNodes
{
    /// <summary>Returns null if the cluster has no machine records.</summary>
    /// <exception cref="OperationException">No machine is available, or its node is not registered.</exception>
    /// <exception cref="ControlPlaneException">The control plane is unreachable.</exception>
    public static async Task<IReadOnlyList<NodeAddress>?> FindAsync(
        IControlPlane control, INodeResolver resolver, CancellationToken cancellation)
    {
        var view = await MachineView.ReadAsync(control, cancellation);
        if (view.Machines.Count == 0) return null;

        var nodes = new List<NodeAddress>();
        foreach (var member in MemberChoice.ForNewVolume(view))
        {
            var node = await resolver.FindAsync(member.NodeId, cancellation)
                ?? throw new OperationException(ErrorCode.Unavailable, $"node {member.NodeId} is not registered; try again");
            nodes.Add(node with { Witness = member.Witness });
        }

        return nodes.Count > 0 ? nodes : throw new OperationException(
            ErrorCode.Unavailable, "no machine can take a new volume: all are offline or in maintenance", "see nasgate machine list");
    }
}
