using System.CommandLine;
using System.CommandLine.Parsing;
using Gateway.Admin;
using Gateway.Api.Resources;
using Gateway.Cli.Calls;
using Gateway.FileSystem.Past;
using Gateway.Settings;
using Spectre.Console;

namespace Gateway.Cli;

/// <summary>The command <c>history</c>: how much of the past is kept.</summary>
internal sealed class HistoryCommands(Verbs verbs)
{

    private readonly Option<TimeSpan> _keep = new("--keep")
    {
        Description = "how long: 12h, 7d, 400d",
        HelpName = "TIME",
        DefaultValueFactory = _ => TreeHistory.UsualWindow,
        CustomParser = Parse,
    };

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

    private static TimeSpan Parse(ArgumentResult result)
    {
        if (DurationText.TryParse(result.Tokens[0].Value, out var duration) && duration <= TreeHistory.WindowMax) return duration;
        result.AddError($"'{result.Tokens[0].Value}' is no time: write 12h or 7d, up to {TreeHistory.WindowMax.TotalDays:0}d");
        return default;
    }

    private Command On() => verbs.Make("on", "Keep every second of the past, or change for how long", [verbs.Volume, _keep], async run =>
    {
        var kept = run.Get(_keep);
        await run.SendAsync($"PUT volumes/{run.Volume}/history", new Window((long)kept.TotalSeconds));
        Console.Out.WriteLine($"{run.Volume}: every second is kept for {DurationText.Format(kept)}. Files as they were: ls .snapshots");
    });

    private Command Off() => verbs.Make("off", "Forget the past, and free its space", [verbs.Volume], async run =>
    {
        await run.SendAsync($"DELETE volumes/{run.Volume}/history");
        Console.Out.WriteLine($"{run.Volume}: the past is not kept any more");
    });
}
