using System.CommandLine;
using Gateway.Administration.Api.Resources;
using Gateway.Administration.Operations.History;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.Cluster.Reports;
using Gateway.FileSystem.Trees;
using Gateway.Settings;
using Spectre.Console;

namespace Gateway.Cli.Files;

/// <summary>The command <c>history</c>: how long earlier versions are kept.</summary>
internal sealed class HistoryCommands(Verbs verbs)
{
    private readonly Option<TimeSpan?> _keep =
        ValueOptions.Duration("--keep", "retention, such as 12h, 4w or 1y; if omitted, the current one, or 30d");

    private readonly Argument<string> _path = new("PATH") { Description = "a directory, from the root of the volume" };

    public Command History() => verbs.MakeWithDefault(
        "history", "Show how much history each volume keeps", "show", [verbs.Json], ShowAsync, On(), Off(), Release(), Exclude(),
        Include());

    private static async Task ShowAsync(Invocation run)
    {
        var volumes = await Reports.ListVolumesAsync(run);
        var excluded = new Dictionary<string, IReadOnlyList<string>>();
        foreach (var volume in volumes.Select(volume => volume.ForText))
            excluded[volume.Name] = volume.History is null || run.IsJson ? [] : await ListExcludedAsync(run, volume.Name);

        run.Show(volumes.Select(volume => volume.ForJson).ToList(), console =>
        {
            foreach (var volume in volumes) Write(console, volume.ForText, excluded[volume.ForText.Name]);
        });
    }

    private static async Task<IReadOnlyList<string>> ListExcludedAsync(Invocation run, string volume)
    {
        try
        {
            return [.. (await run.AskAsync<ExclusionList>($"GET volumes/{volume}/exclusions")).Items.Select(one => one.Path)];
        }
        catch (OperationException error) when (error.Code == ErrorCode.Unsupported)
        {
            // A gateway of an earlier version has none.
            return [];
        }
    }

    private static void Write(IAnsiConsole console, VolumeReport volume, IReadOnlyList<string> excluded)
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
        if (history.ProtectedBytes > 0)
            console.Print($"  {StatusTables.Size(history.ProtectedBytes)} of that is protected from a shortage");
        foreach (var writer in history.RefusedWriters ?? []) console.Print($"  [yellow]no space[/] for {PlainText.Of(writer)}");
        if (history.IsShortened) console.Print($"  [yellow]shorter than {kept}[/], because the nodes were nearly full");
        foreach (var path in excluded) console.Print($"  excluded: {PlainText.Of(path)}");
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

    private Command Release() =>
        verbs.Make("release", "Let the present history give way when space is short", [verbs.Volume, verbs.Json], async run =>
        {
            await run.SendAsync($"POST volumes/{run.Volume}/history/release");
            run.Report(
                new { Done = true },
                [
                    $"{run.Volume}: all versions until now give way when space is short, the oldest first.",
                    "Snapshots keep theirs. Later changes are protected for three days again.",
                ]);
        });

    private Command Exclude() =>
        verbs.Make("exclude", "Keep the new files of a directory out of the history", [_path, verbs.Volume, verbs.Json], async run =>
        {
            var path = run.Get(_path);
            await run.SendAsync($"PUT volumes/{run.Volume}/exclusions?path={path}");
            run.Report(
                new { Done = true },
                [
                    $"{run.Volume}: files that are created in {PlainText.Of(path)} from now on have no history.",
                    "Those that exist keep theirs. Snapshots still hold all files, and their space.",
                    $"Undo: {run.FormatVolumeCommand($"history include {ShellWord.Quote(path)}")}",
                ]);
        });

    private Command Include() =>
        verbs.Make("include", "Keep the history of an excluded directory again", [_path, verbs.Volume, verbs.Json], async run =>
        {
            await run.SendAsync($"DELETE volumes/{run.Volume}/exclusions?path={run.Get(_path)}");
            run.Report(new { Done = true }, $"{run.Volume}: the files in {PlainText.Of(run.Get(_path))} have a history from now on.");
        });

    private Command Off() => verbs.Make("off", "Disable history and free its space", [verbs.Volume, verbs.Json], async run =>
    {
        await run.SendAsync($"DELETE volumes/{run.Volume}/history");
        run.Report(new { Done = true }, $"{run.Volume}: history is off");
    });
}
