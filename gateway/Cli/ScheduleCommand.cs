using System.CommandLine;
using Gateway.Admin;
using Gateway.Cli.Calls;

namespace Gateway.Cli;

/// <summary>The command <c>snapshot schedule</c>.</summary>
internal sealed class ScheduleCommand(Verbs verbs)
{
    private readonly Option<ushort?> _hourly = Count("--hourly", "hours");
    private readonly Option<ushort?> _daily = Count("--daily", "days");
    private readonly Option<ushort?> _weekly = Count("--weekly", "weeks");
    private readonly Option<ushort?> _monthly = Count("--monthly", "months");

    public Command Schedule() => verbs.Make(
        "schedule", "Take snapshots by themselves; without options, show which", [_hourly, _daily, _weekly, _monthly, verbs.Volume],
        RunAsync);

    private static Option<ushort?> Count(string name, string of) =>
        new(name) { Description = $"keep one for each of the last so many {of}", HelpName = "COUNT" };

    private async Task RunAsync(Invocation run)
    {
        ushort?[] counts = [run.Get(_hourly), run.Get(_daily), run.Get(_weekly), run.Get(_monthly)];
        var wanted = counts.All(count => count is null)
            ? null
            : new ScheduleReport(counts[0] ?? 0, counts[1] ?? 0, counts[2] ?? 0, counts[3] ?? 0);
        var kept = await run.AskAsync<ScheduleReport>($"{(wanted is null ? "GET" : "PUT")} volumes/{run.Volume}/schedule", wanted);
        Console.Out.WriteLine($"kept: {kept.Hourly} hourly, {kept.Daily} daily, {kept.Weekly} weekly, {kept.Monthly} monthly snapshots");
    }
}
