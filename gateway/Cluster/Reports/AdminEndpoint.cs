using System.Net;
using Gateway.Network.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Gateway.Cluster.Reports;

/// <summary>The port of the console and the API on loopback.</summary>
internal sealed class AdminEndpoint : IAsyncDisposable
{
    private const int RequestBytesMax = 16 << 10;

    private static readonly string[] HostsAllowed = ["127.0.0.1", "localhost", "[::1]"];

    private readonly WebApplication _application;
    private bool _isClosed;

    private AdminEndpoint(WebApplication application) => _application = application;

    /// <exception cref="StartException">The port is in use.</exception>
    public static async Task<AdminEndpoint> ListenAsync(
        int port, Action<ListenOptions> listen, RequestDelegate answer, ILoggerFactory loggers)
    {
        var address = new IPEndPoint(IPAddress.Loopback, port);
        var application = Build(address, listen, loggers);
        application.Use(RefuseForeignHosts).Run(answer);
        return new AdminEndpoint(await HttpEndpoint.StartAsync(application, address, PortUse.Administration));
    }

    /// <summary>An HTTP server with the limits of the API, not yet started.</summary>
    public static WebApplication Build(IPEndPoint address, Action<ListenOptions> listen, ILoggerFactory loggers)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton(loggers).AddRoutingCore();
        builder.WebHost.UseKestrelCore().UseSockets(sockets => sockets.MaxReadBufferSize = 64 << 10).ConfigureKestrel(options =>
        {
            options.Listen(address, listen);
            options.AddServerHeader = false;
            options.Limits.MaxConcurrentConnections = 512;
            options.Limits.MaxRequestBodySize = RequestBytesMax;
        });
        return builder.Build();
    }

    /// <summary>Idempotent.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_isClosed) return;
        _isClosed = true;
        await _application.DisposeAsync();
    }

    // A web page in a browser on this host must not reach this port through a name that resolves to loopback. Over TLS the
    // certificate prevents that.
    private static Task RefuseForeignHosts(HttpContext context, RequestDelegate next)
    {
        if (context.Request.IsHttps || HostsAllowed.Contains(context.Request.Host.Host, StringComparer.OrdinalIgnoreCase))
            return next(context);

        context.Response.StatusCode = StatusCodes.Status421MisdirectedRequest;
        return Task.CompletedTask;
    }
}
