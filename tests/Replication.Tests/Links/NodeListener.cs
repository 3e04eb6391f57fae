using System.Net;
using Gateway.Replication.Links;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Replication.Tests.Links;

/// <summary>A listener on loopback with a node behind it.</summary>
internal sealed class NodeListener(LinkListener listener) : IAsyncDisposable
{
    public int Port => listener.Address.Port;

    public INodeConnector Connector => new TcpNodeConnector("127.0.0.1", Port);

    public static Task<NodeListener> StartAsync(
        INodeRequests node, LinkTrust trust, int port = 0, ILogger<NodeConnectionHandler>? logger = null, int connectionsMax = 1024)
    {
        logger ??= NullLogger<NodeConnectionHandler>.Instance;
        var handler = new NodeConnectionHandler(new OneVolume(node), trust, TimeProvider.System, logger);
        var listener = LinkListener.Listen(new IPEndPoint(IPAddress.Loopback, port), handler, connectionsMax, TimeProvider.System, logger);
        return Task.FromResult(new NodeListener(listener));
    }

    public ValueTask DisposeAsync() => listener.DisposeAsync();
}
