using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Gateway.Network.Sockets;

/// <summary>An HTTP port for short requests from load balancers, Kubernetes and Prometheus.</summary>
internal static class HttpEndpoint
{
    /// <param name="listen">Address and port, which the network can reach.</param>
    /// <param name="use">The purpose of the port, for error messages.</param>
    /// <param name="map">Adds the paths and their answers.</param>
    /// <exception cref="StartException">The port is in use.</exception>
    public static async Task<WebApplication> ListenAsync(
        IPEndPoint listen, PortUse use, Action<WebApplication> map, ILoggerFactory loggers)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton(loggers).AddRoutingCore();
        builder.WebHost.UseKestrelCore().ConfigureKestrel(options =>
        {
            options.Listen(listen, endPoint => endPoint.Protocols = HttpProtocols.Http1);
            options.AddServerHeader = false;
            options.Limits.MaxConcurrentConnections = 100;
            options.Limits.MaxRequestBodySize = 0;
            options.Limits.MaxRequestHeadersTotalSize = 8 << 10;
            options.Limits.MaxRequestLineSize = 1 << 10;
            options.Limits.RequestHeadersTimeout = TimeSpan.FromSeconds(5);
            options.Limits.KeepAliveTimeout = TimeSpan.FromSeconds(60);
        });

        var application = builder.Build();
        map(application);
        return await StartAsync(application, listen, use);
    }

    /// <summary>Disposes the application if it cannot listen.</summary>
    public static async Task<WebApplication> StartAsync(WebApplication application, IPEndPoint listen, PortUse use)
    {
        try
        {
            await application.StartAsync();
            return application;
        }
        catch (Exception error) when (error is IOException or System.Net.Sockets.SocketException)
        {
            await application.DisposeAsync();
            throw use.Refusal(listen, error);
        }
    }
}
