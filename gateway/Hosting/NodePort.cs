using System.Net;
using Gateway.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Gateway.Hosting;

/// <summary>The listening TCP port of a node, on Kestrel's socket transport, without HTTP.</summary>
internal sealed class NodePort : IAsyncDisposable
{
    private static readonly ReceiveBlocks Blocks = new();

    private readonly KestrelServer _server;
    private readonly WebApplication _services;
    private bool _isClosed;

    private NodePort(KestrelServer server, WebApplication services, IPEndPoint address)
    {
        _server = server;
        _services = services;
        Address = address;
    }

    /// <summary>Where it listens. If port 0 was asked for, this has the port that the system chose.</summary>
    public IPEndPoint Address { get; }

    /// <param name="connectionsMax">Further connections are closed at once.</param>
    /// <param name="connection">Serves one connection.</param>
    /// <exception cref="StartException">The address is in use, not allowed, or not an address of this machine.</exception>
    public static async Task<NodePort> ListenAsync(
        IPEndPoint endPoint, int connectionsMax, ConnectionDelegate connection, ILoggerFactory loggers)
    {
        var services = BuildServices(loggers);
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
            throw PortUse.Node.Refusal(endPoint, error);
        }

        return new NodePort(server, services, listening?.IPEndPoint ?? endPoint);
    }

    /// <summary>Stops accepting connections, asks the open ones to end, and closes them at the deadline.</summary>
    public Task StopAsync(CancellationToken deadline) => _server.StopAsync(deadline);

    public async ValueTask DisposeAsync()
    {
        if (_isClosed) return;

        _isClosed = true;
        _server.Dispose();
        await _services.DisposeAsync();
    }

    // This application never runs. It only provides services, because the socket transport takes its memory pool from there.
    private static WebApplication BuildServices(ILoggerFactory loggers)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseSockets(sockets => sockets.NoDelay = true);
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
