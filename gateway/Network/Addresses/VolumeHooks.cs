using System.Net;
using Microsoft.Extensions.Logging;

namespace Gateway.Network.Addresses;

/// <summary>
/// Runs the hook programs when volumes are acquired and released. Neither clients nor the next owner wait for them. The program for an
/// acquired volume is run again until it exits with 0 or the volume is released: after one second, then at growing intervals. The program
/// for a released volume is run once.
/// </summary>
/// <remarks>Any thread; one call at a time for a volume. The programs of a volume run in order, one at a time.</remarks>
internal sealed class VolumeHooks(string? onAcquire, string? onRelease, string gateway, TimeProvider time, ILogger logger)
    : IAsyncDisposable
{
    private static readonly TimeSpan RetryFirst = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryMax = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, HookRun> _runs = [];

    /// <summary>Called when clients of the volume come to this gateway. Earlier programs of the volume may still run.</summary>
    public void Acquired(string volume, IPAddress address)
    {
        if (onAcquire is null && onRelease is null) return;
        lock (_gate)
        {
            var before = _runs.GetValueOrDefault(volume)?.Task ?? Task.CompletedTask;
            var gone = new CancellationTokenSource();
            _runs[volume] = new HookRun(gone, AcquiredAsync(before, volume, address, gone.Token));
        }
    }

    /// <summary>Called when clients of the volume no longer come to this gateway. Does nothing if they never did.</summary>
    public void Released(string volume, IPAddress address)
    {
        lock (_gate)
        {
            if (!_runs.TryGetValue(volume, out var telling) || telling.Gone is not { } gone) return;
            _runs[volume] = new HookRun(null, ReleasedAsync(telling.Task, gone, volume, address));
        }
    }

    /// <summary>Waits for running programs, which have at most ten seconds.</summary>
    public async ValueTask DisposeAsync()
    {
        HookRun[] left;
        lock (_gate) left = [.. _runs.Values];
        foreach (var telling in left)
        {
            if (telling.Gone is not null) await telling.Gone.CancelAsync();
            await telling.Task;
            telling.Gone?.Dispose();
        }
    }

    private async Task AcquiredAsync(Task before, string volume, IPAddress address, CancellationToken gone)
    {
        await before;
        if (onAcquire is null) return;

        try
        {
            for (var delay = RetryFirst; ; delay = delay < RetryMax / 2 ? 2 * delay : RetryMax)
            {
                if (await RunAsync(onAcquire, "acquire", volume, address, gone)) return;
                await Task.Delay(delay, time, gone);
            }
        }
        catch (OperationCanceledException) when (gone.IsCancellationRequested)
        {
            // The volume was released before the program succeeded.
        }
    }

    private async Task ReleasedAsync(Task before, CancellationTokenSource gone, string volume, IPAddress address)
    {
        await gone.CancelAsync();
        await before;
        gone.Dispose();
        if (onRelease is not null) await RunAsync(onRelease, "release", volume, address, CancellationToken.None);
    }

    private async Task<bool> RunAsync(
        string program, string what, string volume, IPAddress address, CancellationToken cancellation)
    {
        var environment = new Dictionary<string, string?>
        {
            ["NASGATE_VOLUME"] = volume,
            ["NASGATE_ADDRESS"] = address.ToString(),
            ["NASGATE_GATEWAY"] = gateway,
            ["NASGATE_EVENT"] = what,
        };
        var run = await HookProgram.RunAsync(program, environment, time, cancellation);
        if (run.Output.Length > 0) Log.HookSaid(logger, program, what, volume, run.Output);
        if (run.Trouble.Length > 0) Log.HookFailed(logger, program, what, volume, run.Trouble);
        else Log.HookDone(logger, program, what, volume);
        return run.Trouble.Length == 0;
    }

    /// <param name="Gone">Ends the runs for an acquired volume; null after the release.</param>
    /// <param name="Task">Completes after all runs for the volume so far.</param>
    private sealed record HookRun(CancellationTokenSource? Gone, Task Task);
}
