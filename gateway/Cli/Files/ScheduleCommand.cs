using System.CommandLine;
using Gateway.Administration.Operations.History;
using Gateway.Cli.Calls;
using Gateway.Cluster.Reports;

namespace Gateway.Cli.Files;

/// <summary>The command <c>snapshot schedule</c>.</summary>
internal sealed class ScheduleCommand(Verbs verbs)
{
    private readonly Option<ushort?> _hourly = Count("--hourly", "hours");
    private readonly Option<ushort?> _daily = Count("--daily", "days");
    private readonly Option<ushort?> _weekly = Count("--weekly", "weeks");
    private readonly Option<ushort?> _monthly = Count("--monthly", "months");

    public Command Schedule() => verbs.Make(
        "schedule", "Show or change the schedule of automatic snapshots",
        [_hourly, _daily, _weekly, _monthly, verbs.Volume, verbs.Json], RunAsync);

    private static Option<ushort?> Count(string name, string of) =>
        new(name) { Description = $"keep one snapshot for each of the last COUNT {of}", HelpName = "COUNT" };

    private static (ushort Count, string Kind)[] CountsOf(ScheduleReport kept) =>
        [(kept.Hourly, "hourly"), (kept.Daily, "daily"), (kept.Weekly, "weekly"), (kept.Monthly, "monthly")];

    private async Task RunAsync(Invocation run)
    {
        var before = await run.AskAsync<ScheduleReport>($"GET volumes/{run.Volume}/schedule");
        var change = new ScheduleChange(run.Get(_hourly), run.Get(_daily), run.Get(_weekly), run.Get(_monthly));
        var kept = change == new ScheduleChange()
            ? before
            : await run.AskAsync<ScheduleReport>($"PUT volumes/{run.Volume}/schedule", change.ApplyTo(before));
        var removed =
            from pair in CountsOf(before).Zip(CountsOf(kept))
            where pair.Second.Count < pair.First.Count
            select $"removed: {pair.First.Count - pair.Second.Count} of {pair.First.Count} {pair.First.Kind} snapshots, the oldest";
        run.Report(kept, [$"kept: {string.Join(", ", CountsOf(kept).Select(one => $"{one.Count} {one.Kind}"))} snapshots", .. removed]);
    }
}
