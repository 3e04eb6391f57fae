using System.CommandLine;
using System.Globalization;
using Gateway.Administration.Api.Resources;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.Cluster.Reports;
using Gateway.Settings;
using Spectre.Console;

namespace Gateway.Cli.Deployment;

/// <summary>The commands under <c>volume</c>.</summary>
internal sealed class VolumeCommands(Verbs verbs, CommonSettings common, Func<string, string?> environment)
{
    private readonly Argument<string> _volume = new("NAME") { Description = "the volume's name" };
    private readonly Option<string> _to = new("--to") { Description = "the gateway's name", HelpName = "GATEWAY", Required = true };

    private readonly Option<bool> _yes = new("--yes") { Description = "do not ask for confirmation" };
    private readonly Option<bool> _force = new("--force") { Description = "delete it even if clients use it or its owner is unreachable" };

    private readonly Option<bool> _forceStop = new("--force") { Description = "stop it even if clients use it" };

    public Command Volume() => new("volume", "Manage volumes")
    {
        new VolumeAddCommand(verbs, common, environment).Add(), new VolumeEnsureCommand(verbs).Ensure(),
        verbs.Make("list", "List the volumes with their gateways, space and mount addresses", [verbs.Json], ListAsync),
        verbs.Make("show", "Show a volume and its nodes", [_volume, verbs.Json], ShowAsync),
        new LayoutCommands(verbs).Set(),
        verbs.Make("remove", "Delete a volume and all its files, on all nodes", [_volume, _yes, _force, verbs.Json], RemoveAsync),
        verbs.Make("move", "Move a volume to another gateway while clients keep working", [_volume, _to, verbs.Json], MoveAsync),
        verbs.Change(
            "unpin", "Clear the preferred gateway that a move has set", [_volume],
            run => run.SendAsync($"DELETE volumes/{run.Get(_volume)}/preferred-gateway"),
            run => $"Volume {run.Get(_volume)} has no preferred gateway. It stays where it is."),
        verbs.Make("stop", "Close a volume to all clients, and keep its files", [_volume, _forceStop, verbs.Json], StopAsync),
        verbs.Make("start", "Open a stopped volume to its clients again", [_volume, verbs.Json], StartAsync),
        verbs.Make("mounts", "Show how to mount a volume on each operating system", [_volume, verbs.Json], run =>
            VolumeAccess.ListMountsAsync(run, run.Get(_volume))),
    };

    private static async Task ListAsync(Invocation run)
    {
        var volumes = await Reports.ListVolumesAsync(run);
        run.Show(
            volumes.Select(volume => volume.ForJson).ToList(),
            console => VolumeTables.Write(console, [.. volumes.Select(volume => volume.ForText)]));
    }

    private async Task ShowAsync(Invocation run)
    {
        var name = run.Get(_volume);
        if (run.IsJson)
        {
            Output.WriteJson(Pick((await Reports.ListVolumesAsync(run)).Select(views => views.ForJson)));
            return;
        }

        var (own, all) = await Reports.GetWholeStatusAsync(run);
        var cluster = ClusterStatus.Of(all.Items, all.Silent);
        var volume = Pick(cluster.Volumes);
        var directories = await LayoutCommands.DescribeDirectoriesAsync(run, volume);
        run.Show(volume, console =>
        {
            StatusTables.Write(console, volume, cluster.ViewsOf(name));
            foreach (var line in directories) console.WriteLine(PlainText.Of(line));

            // The layout says what content and journal survive. The volume also needs etcd and a gateway.
            if (own.Machines is { } machines) MachineTables.WriteSummary(console, machines);
        });

        VolumeReport Pick(IEnumerable<VolumeReport> volumes) =>
            volumes.FirstOrDefault(one => one.Name == name) ?? throw OperationException.NotFound("volume", name);
    }

    private async Task MoveAsync(Invocation run)
    {
        var (gateway, volume, began) = (run.Get(_to)!, run.Get(_volume), TimeProvider.System.GetTimestamp());
        await run.SendAsync($"POST volumes/{volume}/move", new Move(gateway));
        var seconds = TimeProvider.System.GetElapsedTime(began).TotalSeconds;
        run.Report(
            new { Gateway = gateway, Seconds = seconds },
            string.Create(CultureInfo.InvariantCulture, $"{gateway} serves {volume} after {seconds:0.00} s"));
    }

    private async Task StopAsync(Invocation run)
    {
        var volume = run.Get(_volume);
        await run.SendAsync($"POST volumes/{volume}/stop?force={run.Get(_forceStop)}");
        run.Report(new { Done = true }, $"Stopped volume {volume}. To open it again: {run.FormatCommand($"volume start {volume}")}");
    }

    private async Task StartAsync(Invocation run)
    {
        await run.SendAsync($"POST volumes/{run.Get(_volume)}/start");
        run.Report(new { Done = true }, $"Started volume {run.Get(_volume)}.");
    }

    private async Task RemoveAsync(Invocation run)
    {
        var volume = run.Get(_volume);
        if (!run.Get(_yes))
        {
            var question = run.IsJson ? Console.Error : Console.Out;
            question.Write($"This deletes the volume {volume} with all its files, on all nodes. Type its name to confirm: ");
            if (run.Input.ReadLine()?.Trim() != volume) throw new SettingException("the name does not match: nothing was deleted");
        }

        await run.SendAsync($"DELETE volumes/{volume}?force={run.Get(_force)}");
        run.Report(new { Done = true }, $"Deleted volume {volume}. Nodes that are offline free its space when they return.");
    }
}
