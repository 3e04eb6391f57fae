using System.CommandLine;
using Gateway.Administration.Api.Resources;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.Cluster.Reports;
using Gateway.Settings;

namespace Gateway.Cli.Deployment;

/// <summary>The commands under <c>machine</c>.</summary>
internal sealed class MachineCommands(Verbs verbs)
{
    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(400);

    /// <summary>Longer than a hand-over that fails and is tried again.</summary>
    private static readonly TimeSpan HandOverMax = TimeSpan.FromMinutes(1);

    private readonly Argument<string> _name = Verbs.Argument("NAME", "the machine's name");
    private readonly Argument<string> _switch = Verbs.Argument("STATE", "on or off").AcceptOnlyFromAmong("on", "off");
    private readonly Option<bool> _yes = Verbs.Option<bool>("--yes", "do not ask for confirmation");
    private readonly Option<bool> _noWait = Verbs.Option<bool>("--no-wait", "return at once; the cluster continues by itself");

    public Command Machine() => new("machine", "Manage the machines of the cluster")
    {
        verbs.Make("list", "List the machines, and show which failures the cluster tolerates", [verbs.Json], async run =>
        {
            var list = await ListAsync(run);
            run.Show(list, console => MachineTables.Write(console, list));
        }),
        verbs.Make(
            "remove", "Move everything off a machine, and take it out of the cluster", [_name, _yes, _noWait, verbs.Json], RemoveAsync),
        verbs.Make("maintenance", "Prepare a machine for being switched off, or end that", [_name, _switch, _noWait, verbs.Json], SetAsync),
    };

    private static Task<MachineList> ListAsync(Invocation run) => run.AskAsync<MachineList>($"GET machines");

    // Standard output belongs to the result.
    private static TextWriter Talk(Invocation run) => run.IsJson ? Console.Error : Console.Out;

    private static async Task ConfirmAsync(Invocation run, string name)
    {
        var plan = await run.AskAsync<RemovalPlan>($"GET machines/{name}/removal");
        foreach (var line in plan.Moves.Append($"Afterwards, {plan.Afterwards}")) await Talk(run).WriteLineAsync(PlainText.Of(line));
        await Talk(run).WriteAsync($"{name} loses its copies and its certificates permanently. Type its name to confirm: ");
        if (run.Input.ReadLine()?.Trim() != name) throw new SettingException("the name does not match: nothing was removed; see --yes");
    }

    /// <returns>The last line to print.</returns>
    private static async Task<string> FollowRemovalAsync(Invocation run, string name)
    {
        MachineReport? last = null;
        while (true)
        {
            MachineList list;
            try
            {
                list = await ListAsync(run);
            }
            catch (Exception error) when (error is StartException or OperationException { Code: ErrorCode.Unavailable })
            {
                // A machine stops when it has been removed.
                return last is { IsReporting: true, State: "leaving", Copies: [], Serves: [] }
                    ? $"{name} has handed everything over and stopped. See nasgate machine list on another machine."
                    : throw new OperationException(
                        ErrorCode.Unavailable, $"{error.Message}; the removal continues: see nasgate machine list on another machine");
            }

            if (list.Machines.FirstOrDefault(one => one.Name == name) is not { } machine) return $"Removed {name}. {list.Summary}";
            if (machine.State == "leaving" && machine.Waits != last?.Waits) await Talk(run).WriteLineAsync(PlainText.Of(machine.Waits));
            last = machine;
            await Task.Delay(PollPause, run.Stop);
        }
    }

    private static async Task FollowHandOverAsync(Invocation run, string name)
    {
        var began = TimeProvider.System.GetTimestamp();
        while (true)
        {
            var machine = (await ListAsync(run)).Machines.FirstOrDefault(one => one.Name == name)
                ?? throw OperationException.NotFound("machine", name);
            if (machine is { Serves: [], Etcd: not "leader" }) return;
            if (TimeProvider.System.GetElapsedTime(began) > HandOverMax)
            {
                var left = machine.Serves is [var volume, ..] ? $"serves volume {volume}" : "leads etcd";
                throw new OperationException(
                    ErrorCode.Unavailable, $"{name} is in maintenance, but still {left}; do not switch it off yet");
            }

            await Task.Delay(PollPause, run.Stop);
        }
    }

    private async Task RemoveAsync(Invocation run)
    {
        var name = run.Get(_name);
        if (!run.Get(_yes)) await ConfirmAsync(run, name);
        await run.SendAsync($"DELETE machines/{name}");
        var result = run.Get(_noWait) ? $"{name} is being removed. See nasgate machine list." : await FollowRemovalAsync(run, name);
        run.Report(new { Done = true }, result);
    }

    private async Task SetAsync(Invocation run)
    {
        var (name, on, waits) = (run.Get(_name), run.Get(_switch) == "on", !run.Get(_noWait));
        await run.SendAsync($"PUT machines/{name}/maintenance", new Maintenance(on));
        if (on && waits) await FollowHandOverAsync(run, name);
        run.Report(
            new { Done = true },
            !on ? $"{name} is no longer in maintenance."
            : waits ? $"{name} is in maintenance and can be switched off."
            : $"{name} is in maintenance. Its volumes are being moved.");
    }
}
