using Gateway.Replication.Control;
using Gateway.Settings;

namespace Gateway.Hosting;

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

                await opening.DisposeAsync();
                _openings.Remove(name);
            }

            foreach (var name in names.Where(name => !_lifecycles.ContainsKey(name) && !_openings.ContainsKey(name)))
            {
                var opening = new Opening(isFirst);
                _openings[name] = opening;
                opening.Start(OpenAsync(name, opening));
            }
        }
        finally
        {
            _changing.Release();
        }
    }

    private async Task OpenAsync(string volume, Opening opening)
    {
        var told = "";
        try
        {
            while (!opening.IsDone)
            {
                try
                {
                    await TryOpenAsync(volume, opening);
                }
                catch (ControlPlaneException error)
                {
                    if (told != error.Message) Log.NotOpened(_logger, volume, error.Message);
                    told = error.Message;
                    await Task.Delay(OpeningRetryDelay, _time, opening.Stopping);
                }
            }
        }
        catch (OperationCanceledException) when (opening.Stopping.IsCancellationRequested)
        {
            // The volume was deleted, or the gateway is stopping.
        }
        finally
        {
            _awaited.TryRemove(opening, out _);
        }
    }

    private async Task TryOpenAsync(string volume, Opening opening)
    {
        var nodes = await FindNodesAsync(volume, opening, opening.Stopping);
        await _changing.WaitAsync(opening.Stopping);
        try
        {
            await LifecycleAsync(volume, nodes, opening.IsFirst, opening.Stopping);
            opening.IsDone = true;
        }
        finally
        {
            _changing.Release();
        }
    }

    private async Task StopOpeningAsync()
    {
        foreach (var opening in _openings.Values) await opening.DisposeAsync();
        _openings.Clear();
    }

    /// <param name="isFirst">Whether the volume is created if it does not exist.</param>
    private sealed class Opening(bool isFirst) : IAsyncDisposable
    {
        private readonly CancellationTokenSource _stopping = new();
        private Task _running = Task.CompletedTask;

        public bool IsFirst => isFirst;

        public CancellationToken Stopping => _stopping.Token;

        /// <summary>The volume has a lifecycle, or had no record. Changes while <see cref="_changing"/> is held.</summary>
        public bool IsDone { get; set; }

        public void Start(Task running) => _running = running;

        public async ValueTask DisposeAsync()
        {
            await _stopping.CancelAsync();
            await _running;
            _stopping.Dispose();
        }
    }
}
