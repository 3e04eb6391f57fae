using Gateway.FileSystem.History;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;

namespace Gateway.FileSystem.Trees;

/// <summary>Takes the snapshots that are due, one in each hour, day, week and month (UTC), and deletes the oldest ones.</summary>
/// <remarks>Not thread-safe.</remarks>
internal sealed class ScheduledSnapshots(TreeSnapshots snapshots, TimeProvider clock)
{
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    private long? _checked;

    /// <summary>Call often; it checks once a minute.</summary>
    public async Task RunAsync()
    {
        if (_checked is { } last && clock.GetElapsedTime(last) < Period) return;
        _checked = clock.GetTimestamp();
        var schedule = snapshots.GetSchedule();
        if (schedule == SnapshotSchedule.None) return;

        var now = clock.GetUtcNow().UtcDateTime;
        var today = now.Date;
        var hour = today.AddHours(now.Hour);
        var monday = today.AddDays(-((int)today.DayOfWeek + 6) % 7);
        var month = today.AddDays(1 - today.Day);
        await RunAsync(SnapshotKind.Hourly, schedule.Hourly, hour, hour.AddHours(1));
        await RunAsync(SnapshotKind.Daily, schedule.Daily, today, today.AddDays(1));
        await RunAsync(SnapshotKind.Weekly, schedule.Weekly, monday, monday.AddDays(7));
        await RunAsync(SnapshotKind.Monthly, schedule.Monthly, month, month.AddMonths(1));
    }

    private async Task RunAsync(SnapshotKind kind, int count, DateTime start, DateTime end)
    {
        if (count == 0) return;
        var own = snapshots.List().FindAll(one => one.Kind == (byte)kind);

        // Only the one that was taken last counts. It is in a later period if the clock was ahead.
        var last = own.LastOrDefault()?.Clock ?? 0;
        var taken = DateTime.UnixEpoch.AddTicks(last / TimeSpan.NanosecondsPerTick);
        if (taken < start || (taken >= end && RecordClock.IsAhead(last, Timestamp.NanosecondsNow(clock))))
        {
            var name = $"{kind.ToString().ToLowerInvariant()}-{TimeName.Format(clock.GetUtcNow().ToUnixTimeSeconds())}";
            var (status, naming) = await snapshots.TakeAsync(name, kind);

            // The old ones stay until there is a new one.
            if (status != FileStatus.Ok || naming != NamingOutcome.Ok) return;
            count--;
        }

        foreach (var old in own.SkipLast(count)) await snapshots.DeleteAsync(old.Name);
    }
}
