using System.Net;
using Gateway.Cluster.Records;
using Gateway.Network.Addresses;
using Gateway.Replication.Control;
using Microsoft.Extensions.Logging;

namespace Gateway.Hosting;

/// <summary>
/// Follows the addresses of the control plane while the gateway runs, and the host's networks, which may change too. A record that is
/// invalid changes nothing.
/// </summary>
internal sealed class AddressWatch : IAsyncDisposable
{
    private static readonly TimeSpan LookAgain = TimeSpan.FromSeconds(5);

    private readonly SemaphoreSlim _gate = new(1);
    private readonly ServiceAddresses _addresses;
    private readonly Func<IPAddress> _listen;
    private readonly BackgroundLoop _loop;
    private readonly ILogger _logger;
    private ControlWatch? _watch;
    private ServiceAddressRecord _record = new();

    private AddressWatch(ServiceAddresses addresses, Func<IPAddress> listen, BackgroundLoops loops, ILogger logger) =>
        (_addresses, _listen, _logger, _loop) = (addresses, listen, logger, new("check the service addresses", loops, logger));

    /// <summary>Completes when the addresses are known, so that no volume is served without them.</summary>
    /// <param name="listen">Returns the address that the gateway listens on now.</param>
    /// <exception cref="ControlPlaneException">The control plane is unreachable.</exception>
    public static async Task<AddressWatch> StartAsync(
        IControlPlane control, ServiceAddresses addresses, Func<IPAddress> listen, BackgroundLoops loops, ILogger logger,
        CancellationToken stop)
    {
        var first = await control.ListAsync(ServiceAddressRecord.Key, stop);
        var watch = new AddressWatch(addresses, listen, loops, logger);
        await watch.LearnAsync(first, stop);
        watch._watch = new ControlWatch(control, ServiceAddressRecord.Key, watch.LearnAsync, loops, logger);
        watch._loop.Start(watch.LookAsync, Timeout.InfiniteTimeSpan);
        return watch;
    }

    public async ValueTask DisposeAsync()
    {
        if (_watch is not null) await _watch.DisposeAsync();
        await _loop.DisposeAsync();
        _gate.Dispose();
    }

    private async Task LearnAsync(ControlView view, CancellationToken cancellation)
    {
        try
        {
            Volatile.Write(ref _record, AddressRecords.Read(view.Values.GetValueOrDefault(ServiceAddressRecord.Key)));
        }
        catch (StartException error)
        {
            Cluster.Records.Log.RecordNotFollowed(_logger, error.Message);
            return;
        }

        await FollowAsync();
        _loop.Wake();
    }

    private async Task<TimeSpan> LookAsync(CancellationToken stop)
    {
        await FollowAsync();
        return Volatile.Read(ref _record).Addresses.IsEmpty ? Timeout.InfiniteTimeSpan : LookAgain;
    }

    // The record is read inside the gate, so that a tick cannot bring an older one back.
    private async Task FollowAsync()
    {
        await _gate.WaitAsync();
        try
        {
            await _addresses.FollowAsync(Volatile.Read(ref _record), _listen());
        }
        finally
        {
            _gate.Release();
        }
    }
}
