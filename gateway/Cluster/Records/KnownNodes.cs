using Gateway.Replication.Links;
using Gateway.Replication.Owner;
using Gateway.Replication.Owner.Peers;

namespace Gateway.Cluster.Records;

/// <summary>
/// Finds the addresses of nodes. An address from the settings is fixed. Other nodes are found where they registered themselves, or
/// where <c>nasgate node add</c> registered them, and their links follow changes.
/// </summary>
internal sealed class KnownNodes(IReadOnlyList<NodeAddress> given, NodeRegistry registry, NodePlaces places) : INodeResolver
{
    /// <summary>Finds a node that runs in this process. It is reached in memory, although it has registered an address.</summary>
    public Func<string, INodeConnector?> FindOwn { get; set; } = _ => null;

    public async ValueTask<NodeAddress?> FindAsync(string node, CancellationToken cancellation)
    {
        if (given.FirstOrDefault(known => known.Node == node) is { } settled) return settled;

        return await registry.FindAsync(node, cancellation) is { } found
            ? found with { Connector = FindOwn(node) ?? new RegisteredNode(node, found.Connector, places) }
            : FindOwn(node) is { } own ? new NodeAddress(node, own) : null;
    }
}
