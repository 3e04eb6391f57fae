using Gateway.Replication.Links;
using Gateway.Replication.Wire;

namespace Gateway.Cluster.Records;

/// <summary>
/// A node that is reached at its latest registered address. Every new link looks it up again. So a lost link is opened again at the
/// new place of a node that has moved. The handshake proves that the process there is this node.
/// </summary>
/// <remarks>Any thread.</remarks>
/// <param name="first">Reaches the node until a newer address is known.</param>
internal sealed class RegisteredNode(string node, INodeConnector first, NodePlaces places) : INodeConnector
{
    private volatile INodeConnector _last = first;

    public string Address => Current().Address;

    public ValueTask<IFrameTransport> ConnectAsync(NodeLinkOptions link, CancellationToken cancellation) =>
        Current().ConnectAsync(link, cancellation);

    // Keeps the last address, because the record may be removed while the node continues to run.
    private INodeConnector Current()
    {
        if (places.Find(node) is { } place) _last = new TcpNodeConnector(place.Host, place.Port);
        return _last;
    }
}
