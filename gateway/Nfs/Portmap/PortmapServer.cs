using System.Net;
using System.Net.Sockets;
using Gateway.Network.Sockets;
using Gateway.Nfs.Rpc;
using Gateway.Telemetry.Metrics;
using Microsoft.Extensions.Logging;

namespace Gateway.Nfs.Portmap;

/// <summary>The TCP and UDP ports of the built-in port mapper.</summary>
internal sealed class PortmapServer(RpcConnectionHandler connections, ClientPort stream, RpcDatagramEndpoint datagrams) : IAsyncDisposable
{
    private static readonly RpcLimits Limits = new() { ConnectionsMax = 1024 };

    /// <exception cref="StartException">The port is in use or not allowed.</exception>
    public static async Task<PortmapServer> StartAsync(
        IPEndPoint listen, IReadOnlyList<PortmapService> services, GatewayMetrics metrics, TimeProvider time, ILoggerFactory loggers)
    {
        // The port mapper has its own memory for its small messages, so that clients need not wait for transfers to find the port.
        var connections = new RpcConnectionHandler(
            [new PortmapProgram(new PortmapRegistry(services), time)], Limits, new TransferMemory(), metrics, time,
            loggers.CreateLogger<RpcConnectionHandler>());
        ClientPort? stream = null;
        try
        {
            stream = ClientPort.Listen(PortUse.Portmap, listen, connections.ServeAsync, loggers);
            return new PortmapServer(connections, stream, connections.ListenForDatagrams(listen));
        }
        catch (Exception error) when (error is StartException or SocketException)
        {
            if (stream is not null) await stream.DisposeAsync();
            connections.Dispose();
            throw PortUse.Portmap.Refusal(listen, error);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await datagrams.DisposeAsync();
        await stream.DisposeAsync();
        connections.Dispose();
    }
}
