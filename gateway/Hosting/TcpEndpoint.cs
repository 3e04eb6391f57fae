using System.Net;
using Gateway.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Gateway.Hosting;

/// <summary>
/// A listening TCP port on Kestrel's socket transport, without HTTP. Each port is opened and closed separately, because nodes
/// listen before the gateway recovers, and clients are let in afterwards.
/// </summary>
internal sealed class TcpEndpoint : IAsyncDisposable
{
    private static readonly ReceiveBlocks Blocks = new();

    private readonly KestrelServer _server;
    private readonly WebApplication _services;
    private bool _isClosed;

    private TcpEndpoint(KestrelServer server, WebApplication services, IPEndPoint address)
    {
        _server = server;
        _services = services;
        Address = address;
    }

    /// <summary>Where it listens. If port 0 was asked for, this has the port that the system chose.</summary>
    public IPEndPoint Address { get; }

    /// <param name="use">The purpose of the port, for error messages.</param>
    /// <param name="connectionsMax">Further connections are closed at once.</param>
    /// <param name="connection">Serves one connection.</param>
    /// <param name="configure">Sets options of the sockets. TCP_NODELAY is always set.</param>
    /// <exception cref="StartException">The address is in use, not allowed, or not an address of this machine.</exception>
    public static async Task<TcpEndpoint> ListenAsync(
        PortUse use,
        IPEndPoint endPoint,
        int connectionsMax,
        ConnectionDelegate connection,
        ILoggerFactory loggers,
        Action<SocketTransportOptions>? configure = null)
    {
        var services = BuildServices(loggers, configure);
        var options = new KestrelServerOptions { ApplicationServices = services.Services };
        options.Limits.MaxConcurrentConnections = connectionsMax;
        ListenOptions? listening = null;
        options.Listen(endPoint, listen =>
        {
            listening = listen;
            listen.Run(context => connection(context));
        });

        var transport = services.Services.GetRequiredService<IConnectionListenerFactory>();
        var server = new KestrelServer(Options.Create(options), transport, loggers);
        try
        {
            await server.StartAsync(new NoHttp(), CancellationToken.None);
        }
        catch (Exception error) when (error is IOException or System.Net.Sockets.SocketException)
        {
            server.Dispose();
            await services.DisposeAsync();
            throw use.Refusal(endPoint, error);
        }

        return new TcpEndpoint(server, services, listening?.IPEndPoint ?? endPoint);
    }

    /// <summary>Stops accepting connections, asks the present ones to end, and closes them at the deadline.</summary>
    public Task StopAsync(CancellationToken deadline) => _server.StopAsync(deadline);

    public async ValueTask DisposeAsync()
    {
        if (_isClosed) return;

        _isClosed = true;
        _server.Dispose();
        await _services.DisposeAsync();
    }

    // This application never runs. It only provides services, because the socket transport takes its memory pool from there.
    private static WebApplication BuildServices(ILoggerFactory loggers, Action<SocketTransportOptions>? configure)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseSockets(sockets =>
        {
            sockets.NoDelay = true;
            configure?.Invoke(sockets);
        });
        builder.Services.AddSingleton(loggers);
        builder.Services.AddSingleton<IMemoryPoolFactory<byte>>(Blocks);
        return builder.Build();
    }

    // Kestrel requires an application, but no HTTP connection can reach it.
    private sealed class NoHttp : IHttpApplication<IFeatureCollection>
    {
        public IFeatureCollection CreateContext(IFeatureCollection contextFeatures) => contextFeatures;

        public Task ProcessRequestAsync(IFeatureCollection context) => Task.CompletedTask;

        public void DisposeContext(IFeatureCollection context, Exception? exception)
        {
        }
    }
}
