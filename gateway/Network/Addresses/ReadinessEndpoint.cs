using System.Net;
using Gateway.Network.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Gateway.Network.Addresses;

/// <summary>
/// Tells load balancers and Kubernetes over HTTP which gateway serves: <c>/ready</c>, <c>/ready/VOLUME</c>, <c>/live</c>. Rolling
/// updates ask <c>/caught-up</c> and <c>/caught-up/NODE</c>. It is reachable from the network, so it answers only yes or no.
/// </summary>
internal sealed class ReadinessEndpoint : IAsyncDisposable
{
    /// <summary>A gateway that cannot determine within this time whether it owns a volume counts as not serving it.</summary>
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(1);

    private readonly TimeProvider _time;
    private WebApplication? _application;
    private volatile Serves _serves = static (_, _) => Task.FromResult(false);
    private volatile IsCaughtUp _isCaughtUp = static (_, _) => Task.FromResult(false);

    private ReadinessEndpoint(TimeProvider time) => _time = time;

    /// <summary>Tells whether this gateway serves the volume, or any volume if null.</summary>
    public delegate Task<bool> Serves(string? volume, CancellationToken cancellation);

    /// <summary>Tells whether the node, or this gateway if null, has caught up with its volumes.</summary>
    public delegate Task<bool> IsCaughtUp(string? node, HttpContext http);

    /// <summary>
    /// Starts responding, so that a process that is still waiting for others is known to be alive. It is not ready until
    /// <see cref="AnswerBy"/> is called.
    /// </summary>
    /// <exception cref="StartException">The port is in use.</exception>
    public static async Task<ReadinessEndpoint> ListenAsync(IPEndPoint listen, TimeProvider time, ILoggerFactory loggers)
    {
        var endpoint = new ReadinessEndpoint(time);
        var methods = new[] { HttpMethods.Get, HttpMethods.Head };
        endpoint._application = await HttpEndpoint.ListenAsync(
            listen,
            PortUse.Readiness,
            routes =>
            {
                routes.MapMethods("/live", methods, () => Results.StatusCode(StatusCodes.Status200OK));
                routes.MapMethods("/ready", methods, (CancellationToken aborted) => endpoint.AnswerAsync(null, aborted));
                routes.MapMethods(
                    "/ready/{volume}",
                    methods,
                    (string volume, CancellationToken aborted) => endpoint.AnswerAsync(volume, aborted));
                routes.MapMethods(
                    "/caught-up/{node?}", methods,
                    async (string? node, HttpContext http) => Answer(await endpoint._isCaughtUp(node, http)));
            },
            loggers);
        return endpoint;
    }

    /// <summary>Sets the function that knows what is served. It may be called until the endpoint is disposed.</summary>
    public void AnswerBy(Serves serves) => _serves = serves;

    /// <summary>Sets the function that knows who has caught up.</summary>
    public void AnswerUpdatesBy(IsCaughtUp isCaughtUp) => _isCaughtUp = isCaughtUp;

    public async ValueTask DisposeAsync()
    {
        if (_application is not null) await _application.DisposeAsync();
    }

    private static IResult Answer(bool yes) => Results.StatusCode(yes ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable);

    private async Task<IResult> AnswerAsync(string? volume, CancellationToken aborted)
    {
        using var timeout = new CancellationTokenSource(AnswerTimeout, _time);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, aborted);
        try
        {
            return Answer(await _serves(volume, ended.Token).WaitAsync(ended.Token));
        }
        catch (OperationCanceledException) when (ended.IsCancellationRequested)
        {
            return Answer(false);
        }
    }
}
