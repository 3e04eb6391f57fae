using System.Net;
using Gateway.Network.Addresses;
using Microsoft.Extensions.Logging;

namespace Gateway.Kubernetes.Services;

/// <summary>
/// Ends the connections of this machine that still lead to a former owner. kube-proxy leaves their tracking entries, and an NFS client
/// reconnects from the same port. So it would send to a dead pod for minutes (ADR 47).
/// </summary>
internal sealed class StaleConnections : IAsyncDisposable
{
    /// <summary>Linux answers at most two tickles of a connection in a second.</summary>
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(600);

    /// <summary>Nothing tells when kube-proxy has followed a change. Until then, it makes the same entries again.</summary>
    private static readonly TimeSpan QuietMin = TimeSpan.FromMinutes(1);

    private readonly ServiceRoutes _routes;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly BackgroundLoop _loop;
    private Dictionary<IPEndPoint, IPAddress> _owners = [];
    private long _quietSince;

    public StaleConnections(ServiceRoutes routes, BackgroundLoops loops, ILogger logger)
    {
        (_routes, _time, _logger) = (routes, loops.Time, logger);
        _loop = new BackgroundLoop("end the connections to former owners", loops, logger) { IsExpected = KubernetesApi.IsFailure };
        routes.Changed += _loop.Wake;
        _loop.Start(SweepAsync);
    }

    public ValueTask DisposeAsync()
    {
        _routes.Changed -= _loop.Wake;
        return _loop.DisposeAsync();
    }

    private async Task<TimeSpan> SweepAsync(CancellationToken stop)
    {
        var owners = _routes.List();
        var stale = ConnectionTracking.ListTo(owners.ContainsKey).FindAll(entry => !entry.Target.Equals(owners[entry.Ends.Service]));
        if (stale.Count > 0 || owners.Except(_owners).Any()) (_owners, _quietSince) = (owners, _time.GetTimestamp());
        foreach (var entry in stale) End(entry);

        // A change must not cut this pause short: a tickle that is ignored leaves no entry by which its connection is found again.
        if (stale.Count > 0) await Task.Delay(Period, _time, stop);
        return stale.Count > 0 ? TimeSpan.Zero : _time.GetElapsedTime(_quietSince) < QuietMin ? Period : Timeout.InfiniteTimeSpan;
    }

    // A client that waits for a reply sends nothing. The tickle makes it send, and the new owner resets the connection.
    private void End(TrackedConnection entry)
    {
        ConnectionTracking.Delete(entry);
        if (entry.IsTcp) TickleAck.Send([entry.Ends], isUntracked: true);
        Log.ConnectionEnded(_logger, entry.Ends.Client, entry.Ends.Service, entry.Target);
    }
}
