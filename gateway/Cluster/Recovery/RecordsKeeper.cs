using System.Collections.Concurrent;
using System.Text.Json;
using Gateway.Cluster.Records;
using Gateway.Replication.Control;
using Gateway.Replication.Links;
using Gateway.Replication.Store;
using Gateway.Settings;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Cluster.Recovery;

/// <summary>Keeps the <see cref="SavedRecords"/> of the volumes that this gateway owns equal to the control plane.</summary>
/// <remarks>Any thread. One watch serves all volumes. Each volume has its own loop, because one may wait for its nodes.</remarks>
internal sealed class RecordsKeeper : IAsyncDisposable
{
    private static readonly TimeSpan FlushWaitMax = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<string, RecordsLoop> _volumes = new();
    private readonly IControlPlane _control;
    private readonly RecordsSeal _seal;
    private readonly GatewayOptions _configuration;
    private readonly BackgroundLoops _loops;
    private readonly ILogger _logger;
    private readonly ControlWatch _watch;
    private List<(string Key, long Version)> _seen = [];

    /// <param name="configuration">With the exports and shares of the configuration, not those of the control plane.</param>
    public RecordsKeeper(IControlPlane control, ClusterSecret secret, GatewayOptions configuration, BackgroundLoops loops, ILogger logger)
    {
        (_control, _seal, _configuration, _loops, _logger) = (control, new RecordsSeal(secret), configuration, loops, logger);

        // Other watches report an unreachable control plane.
        _watch = new ControlWatch(control, "", LearnAsync, loops, NullLogger.Instance);
    }

    /// <summary>Returns at once. <see cref="EndAsync"/> must be called before the store is closed.</summary>
    public void Begin(string volume, IVolumeStore store)
    {
        var loop = _volumes[volume] = new RecordsLoop(volume, stop => SaveAsync(volume, store, stop), _loops);

        // The first save starts after the loop is in the list, so that every later change wakes it.
        loop.Wake();
    }

    /// <param name="finishes">Saves the last change first, if that is possible in time.</param>
    public async Task EndAsync(string volume, bool finishes)
    {
        if (!_volumes.TryRemove(volume, out var loop)) return;

        if (finishes && !await loop.FinishAsync(_configuration.LastRecordsWaitMax))
            Log.RecordsNotSaved(_logger, volume, "the gateway is stopping. The next owner saves the last change");
        await loop.DisposeAsync();
    }

    /// <summary>Completes when the volume has the present records. False if that takes long, or the volume is not served here.</summary>
    public async Task<bool> FlushAsync(string volume) => _volumes.TryGetValue(volume, out var loop) && await loop.FinishAsync(FlushWaitMax);

    public ValueTask DisposeAsync() => _watch.DisposeAsync();

    private Task LearnAsync(ControlView view, CancellationToken cancellation)
    {
        var now = view.Values.Where(value => SavedRecords.IsKept(value.Key)).Select(value => (value.Key, value.Value.Version)).ToList();
        if (now.SequenceEqual(_seen)) return Task.CompletedTask;

        _seen = now;
        foreach (var loop in _volumes.Values) loop.Wake();
        return Task.CompletedTask;
    }

    // Returns null if it is to be tried again. The values are read again here, because those of a watch may be outdated.
    private async Task<TimeSpan?> SaveAsync(string volume, IVolumeStore store, CancellationToken stop)
    {
        var view = await _control.ListAsync("", stop);
        var row = RecordsRow.Read(store);
        var next = NextRow(volume, view, row);
        if (next is not null && await RecordsRow.WriteAsync(store, next, stop).AsTask().WaitAsync(stop) != StoreOutcome.Ok) return null;

        return RecordsLoop.RestAfter(view);
    }

    // Null if the row stays as it is.
    private byte[]? NextRow(string volume, ControlView view, byte[]? row)
    {
        try
        {
            var (before, now) = (_seal.Open(row), SavedRecords.Of(view, _configuration, _loops.Time.GetUtcNow()));
            if (before is { IsPartial: false } && before.HasSameContentAs(now)) return null;
            if (before is { IsPartial: false } && before.Values.IsAheadOf(now.Values))
            {
                Log.ControlPlaneIsOutdated(_logger, volume);
                return null;
            }

            if (before?.SavedAt >= now.SavedAt) now = now with { SavedAt = before.SavedAt.AddMilliseconds(1) };
            if (_seal.Seal(now) is { } next) return next;
        }
        catch (Exception error) when (error is StartException or JsonException or ControlPlaneException)
        {
            // One value is invalid. Gateways go on with its previous version, and so does the copy.
            Log.RecordsNotSaved(_logger, volume, error.Message);
            return null;
        }

        // An outdated copy could bring back a permission that has been revoked.
        Log.RecordsNotSaved(_logger, volume, "they are too large");
        return row is { Length: > 0 } ? [] : null;
    }
}
