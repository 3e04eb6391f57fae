using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Standby;

/// <summary>Logs what a volume waits for, when no gateway has served it for some seconds.</summary>
internal sealed class WaitNotice : IAsyncDisposable
{
    private static readonly TimeSpan LookPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    /// <summary>Shortest time between two messages, because the reason may change with each failed attempt.</summary>
    private static readonly TimeSpan LogPause = TimeSpan.FromSeconds(30);

    private readonly string _volume;
    private readonly Func<string?> _waits;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly CancellationTokenSource _closing = new();
    private readonly Task _looking;

    /// <param name="waits">Returns what the volume waits for; null when it is served.</param>
    public WaitNotice(string volume, Func<string?> waits, TimeProvider time, ILogger logger)
    {
        (_volume, _waits, _time, _logger) = (volume, waits, time, logger);
        _looking = LookAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _closing.CancelAsync();
        await _looking;
        _closing.Dispose();
    }

    private async Task LookAsync()
    {
        long? since = null, loggedAt = null;
        string? logged = null;
        using var timer = new PeriodicTimer(LookPause, _time);
        try
        {
            while (await timer.WaitForNextTickAsync(_closing.Token))
            {
                if (_waits() is not { } waits)
                {
                    (since, logged, loggedAt) = (null, null, null);
                    continue;
                }

                since ??= _time.GetTimestamp();
                var isDue = loggedAt is { } at
                    ? waits != logged && _time.GetElapsedTime(at) >= LogPause
                    : _time.GetElapsedTime(since.Value) >= Patience;
                if (!isDue) continue;

                StandbyLog.Waits(_logger, _volume, waits);
                (logged, loggedAt) = (waits, _time.GetTimestamp());
            }
        }
        catch (OperationCanceledException)
        {
            // Closing; the loop ends.
        }
    }
}
