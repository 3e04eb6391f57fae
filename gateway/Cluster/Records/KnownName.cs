using Gateway.Replication.Control;
using Microsoft.Extensions.Logging;

namespace Gateway.Cluster.Records;

/// <summary>Follows and changes the <see cref="DiscoveryRecord"/>. Any thread.</summary>
internal sealed class KnownName : IAsyncDisposable
{
    private readonly IControlPlane _control;
    private readonly ILogger _logger;
    private readonly ControlWatch _watch;
    private readonly Lock _gate = new();
    private volatile DiscoveryRecord _record = new() { On = false };
    private long _version = -1;

    public KnownName(IControlPlane control, BackgroundLoops loops, ILogger logger)
    {
        (_control, _logger) = (control, logger);
        _watch = new ControlWatch(
            control, DiscoveryRecord.Key, (view, _) => Task.FromResult(Learn(view.Values.GetValueOrDefault(DiscoveryRecord.Key))), loops,
            logger);
    }

    /// <summary>The last valid record. Without one, nothing is announced.</summary>
    public DiscoveryRecord Record => _record;

    /// <exception cref="ControlPlaneException">The control plane is unreachable.</exception>
    public async Task<DiscoveryRecord> ReadAsync(CancellationToken cancellation) =>
        Learn(await _control.ReadAsync(DiscoveryRecord.Key, cancellation));

    /// <summary>Returns the new record. It replaces an invalid one.</summary>
    /// <param name="change">Called again if the record was changed concurrently.</param>
    /// <exception cref="ControlPlaneException">It is unknown whether the record was changed.</exception>
    public async Task<DiscoveryRecord> ChangeAsync(Func<DiscoveryRecord, DiscoveryRecord> change, CancellationToken cancellation)
    {
        while (true)
        {
            var value = await _control.ReadAsync(DiscoveryRecord.Key, cancellation);
            var json = ClusterJson.Write(change(Learn(value)), ClusterJson.TypeWithDefaults<DiscoveryRecord>());
            if (await _control.CompareAndSetAsync(DiscoveryRecord.Key, value?.Version ?? 0, json, cancellation) is { } written)
                return Learn(written);
        }
    }

    public ValueTask DisposeAsync() => _watch.DisposeAsync();

    private DiscoveryRecord Learn(ControlValue? value)
    {
        try
        {
            var (record, version) = (DiscoveryRecord.Read(value), value?.Version ?? 0);
            lock (_gate)
            {
                if (version > _version) (_record, _version) = (record, version);
            }

            return record;
        }
        catch (StartException error)
        {
            Log.RecordNotFollowed(_logger, error.Message);
            return _record;
        }
    }
}
