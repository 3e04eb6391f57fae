using Gateway.Replication.Control;

namespace Gateway.Replication.Standby;

/// <summary>
/// Keeps a presence in the control plane as long as this object exists. Creates it when the key is free, and again when it was
/// lost. First removes an outdated value under the key. All of this happens in the background.
/// </summary>
public sealed class Announcement : IAsyncDisposable
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(500);

    private readonly IControlPlane _control;
    private readonly string _key;
    private readonly TimeSpan _timeToLive;
    private readonly Func<string, bool> _isOver;
    private readonly Signal _changed;
    private readonly CancellationTokenSource _closing = new();
    private readonly Task _running;
    private volatile string _json;

    /// <param name="json">The value of the presence.</param>
    /// <param name="timeToLive">How long the presence remains after the end of this process.</param>
    /// <param name="isOver">True for an outdated value that was found under the key, which is then removed.</param>
    public Announcement(
        IControlPlane control, string key, string json, TimeSpan timeToLive, Func<string, bool> isOver, TimeProvider time)
    {
        (_control, _key, _json, _timeToLive, _isOver) = (control, key, json, timeToLive, isOver);
        _changed = new Signal(time);
        _running = RunAsync();
    }

    /// <summary>Changes the value of the presence.</summary>
    public void Set(string json)
    {
        if (json == _json) return;
        _json = json;
        _changed.Raise();
    }

    /// <summary>Removes the presence if the control plane answers. Otherwise it disappears after its time to live.</summary>
    public async ValueTask DisposeAsync()
    {
        await _closing.CancelAsync();
        await _running;
        _closing.Dispose();
    }

    private async Task RunAsync()
    {
        await Task.Yield();
        while (!_closing.IsCancellationRequested)
        {
            try
            {
                await AnnounceAsync(_closing.Token);
            }
            catch (ControlPlaneException)
            {
                // Not logged here: VolumeNews watches the control plane and reports failures. The presence gives no right, so
                // trying again is enough.
                await PauseAsync();
            }
            catch (OperationCanceledException)
            {
                // Closing; the loop ends.
            }
        }
    }

    private async Task AnnounceAsync(CancellationToken cancellation)
    {
        var announced = _json;
        await using var presence = await _control.AnnounceAsync(_key, announced, _timeToLive, cancellation);
        if (presence is null)
        {
            if (!await RemoveOverAsync(cancellation)) await PauseAsync();
            return;
        }

        // The loop must check presence.Lost and not this continuation, which may complete only after the loop has woken up and
        // checked.
        _ = presence.Lost.ContinueWith(_ => _changed.Raise(), TaskScheduler.Default);
        while (!presence.Lost.IsCompleted)
        {
            if (_json != announced && !await presence.UpdateAsync(announced = _json, cancellation)) return;
            await _changed.WaitAsync(TimeSpan.FromHours(1), cancellation);
        }
    }

    private async Task<bool> RemoveOverAsync(CancellationToken cancellation)
    {
        if (await _control.ReadAsync(_key, cancellation) is not { } found) return true;
        return _isOver(found.Json) && await _control.DeleteAsync(_key, found.Version, cancellation);
    }

    private async Task PauseAsync()
    {
        try
        {
            await _changed.WaitAsync(RetryPause, _closing.Token);
        }
        catch (OperationCanceledException)
        {
            // Closing; the loop ends.
        }
    }
}
