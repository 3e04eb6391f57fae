using System.Net;
using System.Net.Sockets;
using Gateway.Network.Sockets;
using Gateway.Nfs.Portmap;
using Gateway.Nfs.Rpc;
using Gateway.Protocol.Portmap;
using Gateway.Settings;
using Gateway.Telemetry.Metrics;
using Microsoft.Extensions.Logging;

namespace Gateway.Hosting.Serving;

/// <summary>
/// Lets a plain <c>mount</c> find this gateway. It answers on port 111 if it can, and otherwise stays registered with the rpcbind of this
/// machine, which may start, restart or stop at any time (ADR 4).
/// </summary>
internal sealed class PortmapPresence : IAsyncDisposable
{
    /// <summary>The name of its loop in the status.</summary>
    public const string Work = "register with the port mapper";

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan UnregisterTimeout = TimeSpan.FromSeconds(1);

    private readonly GatewayOptions _options;
    private readonly Func<Task<PortmapServer>> _listen;
    private readonly RpcbindRegistration _registration;
    private readonly BackgroundLoop _loop;
    private readonly ILogger _logger;
    private volatile PortmapServer? _server;
    private bool _wasFree;

    private PortmapPresence(
        GatewayOptions options, IReadOnlyList<IRpcProgram> programs, GatewayMetrics metrics, BackgroundLoops loops, ILoggerFactory loggers)
    {
        var services = PortmapService.Of(programs, options.NfsPort);
        (_options, _logger) = (options, loggers.CreateLogger<PortmapPresence>());
        _listen = () => PortmapServer.StartAsync(EndPointOf(options), services, metrics, loops.Time, loggers);
        _registration = new RpcbindRegistration(services, options.Listen, loggers.CreateLogger<RpcbindRegistration>());
        _loop = new BackgroundLoop(Work, loops, _logger) { IsExpected = RpcbindRegistration.IsPeerTrouble };
    }

    /// <summary>Whether a plain <c>mount</c> finds this gateway.</summary>
    public bool LeadsHere => _server is not null || _registration.IsComplete;

    /// <summary>Whether a gateway with these options would take port 111 now.</summary>
    /// <remarks>One on another NFS port is usually the second server of its machine, and leaves the port to the first.</remarks>
    public static bool CanAnswer(GatewayOptions options) => (options.Portmap ?? options.NfsPort == PortUse.Nfs.UsualPort)
        && PortUse.IsFree(EndPointOf(options), SocketType.Stream);

    /// <exception cref="StartException">With <c>--portmap</c>: port 111 is in use or not allowed.</exception>
    public static async Task<PortmapPresence> StartAsync(
        GatewayOptions options,
        IReadOnlyList<IRpcProgram> programs,
        GatewayMetrics metrics,
        BackgroundLoops loops,
        ILoggerFactory loggers,
        CancellationToken stop)
    {
        var presence = new PortmapPresence(options, programs, metrics, loops, loggers);
        await presence.StartAsync(stop);
        return presence;
    }

    public async ValueTask DisposeAsync()
    {
        await _loop.DisposeAsync();
        using var timeout = new CancellationTokenSource(UnregisterTimeout);
        await _registration.UnregisterAsync(timeout.Token);
        if (_server is not null) await _server.DisposeAsync();
    }

    private static IPEndPoint EndPointOf(GatewayOptions options) => new(options.Listen, PortmapProtocol.Port);

    // The port comes first: an rpcbind that did not get it still takes registrations on its local socket, but no client can ask it.
    private async Task StartAsync(CancellationToken stop)
    {
        if (_options.Portmap == true) _server = await _listen();
        if (_server is not null || (CanAnswer(_options) && await TryAnswerAsync())) return;

        try
        {
            await _registration.RegisterAsync(stop);
            _loop.Start(LookAsync, Period);
        }
        catch (Exception error) when (RpcbindRegistration.IsPeerTrouble(error))
        {
            // The gateway serves without rpcbind. The loop tries again at once, and reports the error.
            _loop.Start(LookAsync);
        }
    }

    private async Task<TimeSpan> LookAsync(CancellationToken stop)
    {
        // An rpcbind that is only restarting must get its port back, so the port must be free twice in a row.
        var isFree = CanAnswer(_options);
        if (isFree && _wasFree && await TryAnswerAsync()) return BackgroundLoop.Finished;

        _wasFree = isFree;
        await _registration.RegisterAsync(stop);
        return Period;
    }

    private async Task<bool> TryAnswerAsync()
    {
        try
        {
            _server = await _listen();
            return true;
        }
        catch (StartException problem)
        {
            _logger.PortmapNotAnswered(problem.Message);
            return false;
        }
    }
}
