using Gateway.Replication.Rows;
using Gateway.Replication.Store;
using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>Makes a volume follow a clock that was set back, also while nothing changes, and logs it.</summary>
internal sealed class ClockWatch(IRowStore rows, IVolumeStore store, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan Shown = TimeSpan.FromDays(1);

    private ClockStep? _logged;

    /// <summary>The step back of the last day; null if there was none. Any thread.</summary>
    public ClockStep? StatusOf(IRowReader present) =>
        ClockStep.Find(present) is { } step && (time.GetUtcNow() - step.At).Duration() < Shown ? step : null;

    /// <summary>To be called once a second.</summary>
    public async Task FollowAsync()
    {
        if (IsRecordClockAhead()) await store.ExecuteAsync(new SystemRowChange());

        using var present = rows.OpenSnapshot();
        if (StatusOf(present) is not { } step || step == _logged) return;
        _logged = step;
        Log.ClockWentBack(logger, TimeSpan.FromSeconds(step.Seconds), step.At);
    }

    private bool IsRecordClockAhead()
    {
        using var present = rows.OpenSnapshot();
        return RecordClock.IsAhead(SystemRows.ReadClock(present).ClockNanoseconds, RecordClock.Now(time));
    }
}
