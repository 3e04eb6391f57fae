using System.CommandLine;
using Gateway.Admin;
using Gateway.Api.Resources;
using Gateway.Cli.Calls;
using Gateway.FileSystem.History;
using Gateway.Settings;
using Spectre.Console;

namespace Gateway.Cli;

/// <summary>The command <c>history</c>: how much of the past is kept.</summary>
internal sealed class HistoryCommands(Verbs verbs)
{
    private readonly Option<TimeSpan?> _keep =
        ValueOptions.Duration("--keep", "how long: 12h, 4w, 1y; when absent, as long as now, or else 7d");

    public Command Under(Command command)
    {
        command.Subcommands.Add(On());
        command.Subcommands.Add(Off());
        return command;
    }

    public static void Write(IAnsiConsole console, VolumeReport volume)
    {
        if (volume.History is not { } history)
        {
            var why = volume.Role == "owner" ? "is not kept" : "is known by the gateway that serves it";
            console.MarkupLineInterpolated($"{volume.Name}: the past {why}");
            return;
        }

        var kept = DurationText.Format(TimeSpan.FromSeconds(history.WindowSeconds));
        console.MarkupLineInterpolated(
            $"{volume.Name}: every second since {history.Since:u}, for {kept}; {StatusTables.Size(history.Bytes)} for the past alone");
    }

    private Command On() =>
        verbs.Make("on", "Keep every second of the past, or change for how long", [verbs.Volume, _keep, verbs.Json], KeepAsync);

    private async Task KeepAsync(Invocation run)
    {
        if (run.Get(_keep) > TreeHistory.WindowMax)
            throw new SettingException($"--keep: the past is kept for at most {DurationText.Format(TreeHistory.WindowMax)}");

        var history = (await run.AskAsync<VolumeReport>($"GET volumes/{run.Volume}")).History;
        TimeSpan? before = history is null ? null : TimeSpan.FromSeconds(history.WindowSeconds);
        var kept = run.Get(_keep) ?? before ?? TreeHistory.UsualWindow;
        var (window, text) = (new Window((long)kept.TotalSeconds), DurationText.Format(kept));
        await run.SendAsync($"PUT volumes/{run.Volume}/history", window);
        string[] removed = before > kept ? [$"removed: the past between {text} and {DurationText.Format(before.Value)} ago"] : [];
        run.Report(window, [$"{run.Volume}: every second is kept for {text}. Files as they were: ls .snapshots", .. removed]);
    }

    private Command Off() => verbs.Make("off", "Forget the past, and free its space", [verbs.Volume, verbs.Json], async run =>
    {
        await run.SendAsync($"DELETE volumes/{run.Volume}/history");
        run.Report(new { Done = true }, $"{run.Volume}: the past is not kept any more");
    });
}
