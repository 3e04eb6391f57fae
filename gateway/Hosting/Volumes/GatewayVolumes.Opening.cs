using Gateway.Replication.Control;
using Gateway.Settings;

namespace Gateway.Hosting.Volumes;

/// <summary>Opens volumes. A volume that waits for its nodes does not delay the others.</summary>
internal sealed partial class GatewayVolumes
{
    private static readonly TimeSpan OpeningRetryDelay = TimeSpan.FromSeconds(1);

    /// <summary>Held while lifecycles are added or removed, but not during the wait for nodes.</summary>
    private readonly SemaphoreSlim _changing = new(1);

    /// <summary>The volumes that are being opened. Only the loop that follows the records uses this.</summary>
    private readonly Dictionary<string, Opening> _openings = [];

    private async Task FollowAsync(ControlView records, CancellationToken cancellation)
    {
        await _changing.WaitAsync(cancellation);
        try
        {
            await CloseDeletedAsync(records, cancellation);
            var isFirst = records.Values.Count == 0;
            var names = isFirst
                ? [GatewayOptions.FirstVolume]
                : records.Values.Keys.Select(key => key[VolumeRecords.Prefix.Length..]).ToHashSet();
            foreach (var (name, opening) in _openings.ToList())
            {
                // The record of the first volume does not exist yet. Other volumes may be created before it.
                if (!opening.IsDone && (opening.IsFirst || names.Contains(name))) continue;

                await EndAsync(opening);
                _openings.Remove(name);
            }

            foreach (var name in names.Where(name => !_lifecycles.ContainsKey(name) && !_openings.ContainsKey(name)))
            {
                var loop = new BackgroundLoop($"open volume {name}", _loops, _logger) { RetryMax = OpeningRetryDelay };
                var opening = _openings[name] = new Opening(isFirst, loop);
                loop.Start(stop => OpenAsync(name, opening, stop));
            }
        }
        finally
        {
            _changing.Release();
        }
    }

    private async Task<TimeSpan> OpenAsync(string volume, Opening opening, CancellationToken stop)
    {
        var nodes = await FindNodesAsync(volume, opening, stop);
        await _changing.WaitAsync(stop);
        try
        {
            await LifecycleAsync(volume, nodes, opening.IsFirst, stop);
            opening.IsDone = true;
        }
        finally
        {
            _changing.Release();
        }

        _awaited.TryRemove(opening, out _);
        return BackgroundLoop.Finished;
    }

    private async Task EndAsync(Opening opening)
    {
        await opening.Loop.DisposeAsync();
        _awaited.TryRemove(opening, out _);
    }

    private async Task StopOpeningAsync()
    {
        foreach (var opening in _openings.Values) await EndAsync(opening);
        _openings.Clear();
    }

    /// <param name="isFirst">Whether the volume is created if it does not exist.</param>
    private sealed class Opening(bool isFirst, BackgroundLoop loop)
    {
        public bool IsFirst => isFirst;

        public BackgroundLoop Loop => loop;

        /// <summary>The volume has a lifecycle, or had no record. Changes while <see cref="_changing"/> is held.</summary>
        public bool IsDone { get; set; }
    }
}
