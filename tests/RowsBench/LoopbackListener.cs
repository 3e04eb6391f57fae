using System.Net;
using Gateway.Replication.Links;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.RowsBench;

/// <summary>A node's port on loopback.</summary>
internal sealed class LoopbackListener(LinkListener listener) : IAsyncDisposable
{
    private const int ConnectionsMax = 64;

    public INodeConnector Connector => new TcpNodeConnector("127.0.0.1", listener.Address.Port);

    public static LoopbackListener Start(INodeVolumes node, LinkTrust trust)
    {
        var logger = NullLogger<NodeConnectionHandler>.Instance;
        var handler = new NodeConnectionHandler(node, trust, TimeProvider.System, logger);
        return new(LinkListener.Listen(new IPEndPoint(IPAddress.Loopback, 0), handler, ConnectionsMax, TimeProvider.System, logger));
    }

    public ValueTask DisposeAsync() => listener.DisposeAsync();
}
