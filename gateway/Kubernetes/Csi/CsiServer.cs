using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Gateway.Kubernetes.Csi;

/// <summary>Serves the Identity service and one other service of CSI on a Unix socket.</summary>
internal sealed class CsiServer : IAsyncDisposable
{
    private const int ConnectionsMax = 256;
    private const int RequestBytesMax = 1 << 20;

    private readonly WebApplication _application;

    private CsiServer(WebApplication application) => _application = application;

    /// <param name="socket">A socket that a killed process has left at this path is replaced.</param>
    /// <param name="service">Answers all calls. The caller disposes it.</param>
    /// <exception cref="StartException">The socket cannot be created, or another process serves it.</exception>
    public static async Task<CsiServer> ListenAsync<TService>(string socket, string driverName, TService service, ILoggerFactory loggers)
        where TService : class
    {
        var application = Build(Path.GetFullPath(socket), new CsiIdentity(driverName), service, loggers);
        try
        {
            await StaleSocket.RemoveAsync(socket);
            await application.StartAsync();
            return new CsiServer(application);
        }
        catch (Exception error) when (error is IOException or SocketException or UnauthorizedAccessException or ArgumentException)
        {
            await application.DisposeAsync();
            throw new StartException($"cannot listen on {socket}: {error.Message}", error);
        }
    }

    public ValueTask DisposeAsync() => _application.DisposeAsync();

    private static WebApplication Build<TService>(string socket, CsiIdentity identity, TService service, ILoggerFactory loggers)
        where TService : class
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton(loggers).AddSingleton(identity).AddSingleton(service).AddGrpc(options =>
        {
            options.MaxReceiveMessageSize = RequestBytesMax;
            options.Interceptors.Add<CallLog>();
        });
        builder.WebHost.UseKestrelCore().ConfigureKestrel(options =>
        {
            options.ListenUnixSocket(socket, listen => listen.Protocols = HttpProtocols.Http2);
            options.Limits.MaxConcurrentConnections = ConnectionsMax;

            // The sidecars of Kubernetes exit when their connection closes, however long it has been idle. Kestrel's infinite
            // limit overflows, and ends a connection at once.
            options.Limits.KeepAliveTimeout = TimeSpan.FromDays(3650);
        });
        var application = builder.Build();
        application.MapGrpcService<CsiIdentity>();
        application.MapGrpcService<TService>();
        return application;
    }
}
