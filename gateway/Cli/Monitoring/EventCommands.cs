using System.CommandLine;
using Gateway.Administration.Api.Resources;
using Gateway.Cli.Calls;
using Gateway.Cluster.Alerts;

namespace Gateway.Cli.Monitoring;

/// <summary>The commands under <c>event</c>, <c>alert</c> and <c>gateway</c>.</summary>
internal static class EventCommands
{
    public static Command Event(Verbs verbs)
    {
        var limit = ValueOptions.Count("--limit", "maximum number of events; 100 if omitted");
        return new Command("event", "Show the event log")
        {
            verbs.Make("list", "List the events, newest first", [limit, verbs.Json], run => run.GatherAsync<GatewayEvent>(
                $"GET events?limit={run.Get(limit)}", "time,gateway,severity,event",
                one => [one.Time, one.Gateway, one.Severity, one.Text])),
        };
    }

    public static Command Alert(Verbs verbs)
    {
        var id = Verbs.Argument("ID", "from the first column of the list");
        var hours = ValueOptions.Whole("--hours", "duration of the silence; 0 cancels it", TimeSpan.FromHours(1), 8);
        return new Command("alert", "Show, silence and test alerts")
        {
            verbs.Make("list", "List the active alerts, most severe first", [verbs.Json], run => run.GatherAsync<Alert>(
                $"GET alerts", "id,since,silenced until,alert",
                one => [one.Id, one.Since, one.SilencedUntil, $"{one.Summary}. {one.Advice}"])),
            verbs.Change("silence", "Suppress the notifications of an alert", [id, hours], run =>
                run.SendAsync($"POST alerts/silence", new Silence(run.Get(id), run.Get(hours)))),
            verbs.Change("test", "Send a test notification by mail and webhook", [], run => run.SendAsync($"POST alerts/test")),
        };
    }

    public static Command Gateways(Verbs verbs)
    {
        var name = Verbs.Argument("NAME", "a stopped gateway");
        return new Command("gateway", "Show the gateways of the cluster")
        {
            verbs.Make("list", "List the gateways, their consoles and their volumes", [verbs.Json], run => run.GatherAsync<GatewayReport>(
                $"GET gateways", "name,console,volumes", one => [one.Name, one.Console, VolumesOf(one)])),
            verbs.Change(
                "remove", "Forget a gateway that will not be started again", [name],
                run => run.SendAsync($"DELETE gateways/{run.Get(name)}"), run => $"removed gateway {run.Get(name)}"),
        };
    }

    private static string VolumesOf(GatewayReport gateway) =>
        string.Join(", ", gateway.Status.Volumes.Where(volume => volume.Role == "owner").Select(volume => volume.Name));
}
