using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Owner.Peers;

/// <summary>The sources that one node could not pull from. Each is left alone for a while, and longer after each failure.</summary>
/// <remarks>Any thread.</remarks>
internal sealed class PullBackoff(string node, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan PauseMin = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan PauseMax = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, (long At, TimeSpan Pause)> _failures = [];

    public bool IsPaused(string source)
    {
        lock (_gate) return _failures.TryGetValue(source, out var failure) && time.GetElapsedTime(failure.At) < failure.Pause;
    }

    public void NoteFailure(string source, string cause)
    {
        lock (_gate)
        {
            // The pulls that were under way fail together.
            if (IsPaused(source)) return;
            var isRepeated = _failures.TryGetValue(source, out var last);
            _failures[source] = (time.GetTimestamp(), new TimeSpan(Math.Clamp(2 * last.Pause.Ticks, PauseMin.Ticks, PauseMax.Ticks)));
            if (isRepeated) return;
        }

        Log.NotRelayed(logger, node, source, cause.ReplaceLineEndings(" "));
    }

    public void NoteSuccess(string source)
    {
        lock (_gate)
        {
            // On a link that is too slow, the first pulls succeed each time.
            if (!_failures.TryGetValue(source, out var last) || time.GetElapsedTime(last.At) < last.Pause + 2 * PauseMin) return;
            _failures.Remove(source);
        }

        Log.RelayedAgain(logger, node, source);
    }
}
