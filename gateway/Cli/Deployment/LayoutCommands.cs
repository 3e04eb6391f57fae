using System.CommandLine;
using Gateway.Admin;
using Gateway.Cli.Calls;
using Gateway.Operations;
using Gateway.Replication.Trays;
using Gateway.Settings;

namespace Gateway.Cli.Deployment;

/// <summary>The command <c>volume set</c>, and what all commands share that change the layout of a volume.</summary>
internal sealed class LayoutCommands(Verbs verbs)
{
    private readonly Argument<string> _volume = Verbs.Argument("NAME", "the volume's name");
    private readonly Option<string> _protect = ProtectOption();
    private readonly Option<TimeSpan?> _coldAfter =
        ValueOptions.Duration("--cold-after", "the age at which content is coded; one day at first");
    private readonly Option<int?> _voters = ValueOptions.Count("--voters", "how many nodes keep the journal: 3, 5 or 7");
    private readonly Option<bool> _yes = Verbs.Option<bool>("--yes", "do not ask for confirmation");
    private readonly Option<bool> _wait = Verbs.Option<bool>("--wait", "wait until the change is complete");

    public static Option<string> ProtectOption()
    {
        var option = Verbs.Option<string>("--protect", "a number of copies, or k+m to code cold content, such as 4+2", "PROTECTION");
        option.Validators.Add(result =>
        {
            if (result.Tokens is [var token] && !Protection.TryParse(token.Value, out _))
                result.AddError($"--protect takes {Protection.Syntax}");
        });
        return option;
    }

    /// <summary>Sends a change. Before one that spreads the volume or lowers its protection, it asks.</summary>
    public static async Task ChangeAsync(Invocation run, string name, LayoutChange change, bool isConfirmed, bool waits)
    {
        if (!isConfirmed && FindQuestion(await run.AskAsync<VolumeReport>($"GET volumes/{name}"), change) is { } question)
        {
            await run.SendAsync($"POST volumes/{name}/layout", change with { DryRun = true });
            await (run.IsJson ? Console.Error : Console.Out).WriteAsync($"{question} Type its name to confirm: ");
            if (Console.In.ReadLine()?.Trim() != name) throw new SettingException("the name does not match: nothing was changed");
        }

        await run.SendAsync($"POST volumes/{name}/layout", change with { Spreads = true });
        var volume = waits ? await MembershipChange.WaitAsync(run, name) : await run.AskAsync<VolumeReport>($"GET volumes/{name}");
        var progress = volume.Layout?.Work is null ? [] : new[] { $"To follow the moves: {run.FormatCommand($"volume show {name}")}" };
        run.Report(volume, [MembershipChange.Describe(volume), .. progress]);
    }

    public Command Set() => verbs.Make(
        "set", "Spread a volume over its nodes, or change its protection",
        [_volume, _protect, _coldAfter, _voters, _yes, _wait, verbs.Json], run =>
        {
            var change = new LayoutChange
            {
                Protection = run.Get(_protect),
                ColdAfterSeconds = (long?)run.Get(_coldAfter)?.TotalSeconds,
                Voters = run.Get(_voters),
            };
            return change == new LayoutChange()
                ? throw new SettingException("nothing to change: give --protect, --cold-after or --voters")
                : ChangeAsync(run, run.Get(_volume), change, run.Get(_yes), run.Get(_wait));
        });

    private static string? FindQuestion(VolumeReport volume, LayoutChange change)
    {
        var before = volume.Layout is { } layout ? SparesOf(layout.Protection) : volume.Nodes.Count(node => node.Role == "member") - 1;
        var lower = change.Protection is { } text && SparesOf(text) < before
            ? $"The content of {volume.Name} will survive the loss of {CountText.Format(SparesOf(text), "node")} instead of {before}. "
            : "";
        var spreads = volume.Layout is null
            ? $"This spreads volume {volume.Name}: no node will have all its files, and older versions can no longer serve it. "
                + "That cannot be undone."
            : "";
        return (lower + spreads).Trim() is { Length: > 0 } question ? question : null;
    }

    private static int SparesOf(string protection) => Protection.TryParse(protection, out var parsed) ? parsed.Spares : 0;
}
