using Gateway.Cluster.Records;
using Gateway.Network.Sockets;
using Gateway.Replication.Links;
using Gateway.Replication.Salvage;
using Gateway.Settings;

namespace Gateway.Cluster.Recovery;

/// <summary>The nodes on other machines: those of <c>--nodes</c>, and those that are registered in the control plane.</summary>
/// <param name="registers">Gateways find their nodes in the control plane, not in their settings.</param>
internal sealed class RemoteNodes(IReadOnlyList<NodeEndPoint> named, bool registers, LinkTrust trust, TimeProvider time)
{
    /// <exception cref="StartException">A registration cannot be read.</exception>
    public List<RunningNode> Find(ControlValues present)
    {
        var registered = present.All.Keys.Where(key => key.StartsWith(NodeRecord.Prefix, StringComparison.Ordinal))
            .Select(key => (Id: key[NodeRecord.Prefix.Length..], Record: NodeRegistry.Read(key, present.Find(key)!)))
            .Select(node => (node.Id, Place: NodeRegistry.PlaceOf(node.Id, node.Record)));
        return
        [
            .. named.Select(node => (node.Id, Place: new HostPort(node.EndPoint))).Concat(registered).DistinctBy(node => node.Id)
                .Select(node => new RunningNode(node.Id, new TcpNodeConnector(node.Place.Host, node.Place.Port), trust, time)),
        ];
    }

    /// <summary>The registrations of the named nodes that have none. A node registers only when it starts.</summary>
    public ControlValues Registrations(ControlValues known) => named
        .Where(node => registers && !known.All.ContainsKey(NodeRecord.Prefix + node.Id))
        .Aggregate(ControlValues.None, (all, node) => all.With(NodeRecord.Prefix + node.Id, ClusterJson.Write(
            new NodeRecord { Address = new HostPort(node.EndPoint).ToString(), Witness = node.Witness }, ClusterJson.Default.NodeRecord)));
}
