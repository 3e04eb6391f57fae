using System.Diagnostics.Metrics;
using System.Net;
using System.Net.Sockets;
using Gateway.Network.Sockets;
using Gateway.Nfs.Rpc;
using Gateway.Telemetry.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Gateway.Kubernetes.Services;

/// <summary>Serves a <see cref="GrantRelay"/> on all addresses, because gateways may see this machine at any of them.</summary>
internal sealed class GrantRelayPort : IAsyncDisposable
{
    private static readonly RpcLimits Limits = new() { ConnectionsMax = 64, ConnectionRequestsMax = 4, IdleMax = TimeSpan.FromMinutes(1) };

    private readonly ServiceProvider _services = new ServiceCollection().AddMetrics().BuildServiceProvider();
    private readonly GatewayMetrics _metrics;
    private readonly RpcConnectionHandler _connections;
    private readonly ClientPort _port;

    /// <exception cref="StartException">The port is in use.</exception>
    public GrantRelayPort(ServiceRoutes routes, int port, TimeProvider time, ILoggerFactory loggers)
    {
        _metrics = new GatewayMetrics(_services.GetRequiredService<IMeterFactory>());
        _connections = new RpcConnectionHandler(
            [new GrantRelay(routes.List, loggers.CreateLogger<GrantRelay>())], Limits, new TransferMemory(), _metrics, time,
            loggers.CreateLogger<RpcConnectionHandler>());
        var listen = new IPEndPoint(Socket.OSSupportsIPv6 ? IPAddress.IPv6Any : IPAddress.Any, port);
        _port = ClientPort.Listen(new PortUse("granted locks", "--lock-relay-port"), listen, _connections.ServeAsync, loggers);
    }

    public async ValueTask DisposeAsync()
    {
        await _port.DisposeAsync();
        _connections.Dispose();
        _metrics.Dispose();
        await _services.DisposeAsync();
    }
}
