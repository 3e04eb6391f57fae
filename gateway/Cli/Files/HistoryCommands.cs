using System.CommandLine;
using Gateway.Admin;
using Gateway.Api.Resources;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.FileSystem.Trees;
using Gateway.Settings;
using Spectre.Console;

namespace Gateway.Cli.Files;

/// <summary>The command <c>history</c>: how long earlier versions are kept.</summary>
internal sealed class HistoryCommands(Verbs verbs)
{
    private readonly Option<TimeSpan?> _keep =
        ValueOptions.Duration("--keep", "retention, such as 12h, 4w or 1y; if omitted, the current one, or 7d");

    public Command History() =>
        verbs.MakeWithDefault("history", "Show how much history each volume keeps", "show", [verbs.Json], ShowAsync, On(), Off());

    private static async Task ShowAsync(Invocation run)
    {
        var volumes = await Reports.ListVolumesAsync(run);
        run.Show(volumes.Select(volume => volume.ForJson).ToList(), console =>
        {
            foreach (var volume in volumes) Write(console, volume.ForText);
        });
    }

    private static void Write(IAnsiConsole console, VolumeReport volume)
    {
        if (volume.History is not { } history)
        {
            var why = volume.Role == "owner" ? "is off" : "is unknown: no report from a gateway that serves the volume";
            console.Print($"{volume.Name}: history {why}");
            return;
        }

        var kept = DurationText.Format(TimeSpan.FromSeconds(history.WindowSeconds));
        console.Print(
            $"{volume.Name}: every second since {history.Since:u}, for {kept}; {StatusTables.Size(history.Bytes)} used only by history");
        if (history.IsShortened) console.Print($"  [yellow]shorter than {kept}[/], because the nodes were nearly full");
    }

    private Command On() =>
        verbs.Make("on", "Enable history, or change its retention", [verbs.Volume, _keep, verbs.Json], KeepAsync);

    private async Task KeepAsync(Invocation run)
    {
        if (run.Get(_keep) > TreeHistory.WindowMax)
            throw new SettingException($"--keep: history can be kept for at most {DurationText.Format(TreeHistory.WindowMax)}");

        var history = (await run.AskAsync<VolumeReport>($"GET volumes/{run.Volume}")).History;
        TimeSpan? before = history is null ? null : TimeSpan.FromSeconds(history.WindowSeconds);
        var kept = run.Get(_keep) ?? before ?? TreeHistory.DefaultWindow;
        var (window, text) = (new Window((long)kept.TotalSeconds), DurationText.Format(kept));
        await run.SendAsync($"PUT volumes/{run.Volume}/history", window);
        string[] removed = before > kept ? [$"removed: history between {text} and {DurationText.Format(before.Value)} ago"] : [];
        run.Report(window, [$"{run.Volume}: every second is kept for {text}. Earlier versions: ls .snapshots", .. removed]);
    }

    private Command Off() => verbs.Make("off", "Disable history and free its space", [verbs.Volume, verbs.Json], async run =>
    {
        await run.SendAsync($"DELETE volumes/{run.Volume}/history");
        run.Report(new { Done = true }, $"{run.Volume}: history is off");
    });
}
