using System.CommandLine;
using System.Net;
using Gateway.Administration.Api.Resources;
using Gateway.Cli.Calls;
using Gateway.Cluster.Drills;
using Gateway.Settings;

namespace Gateway.Cli.Deployment;

/// <summary>The commands under <c>drill</c>: they cause a failure in the running cluster and measure its cost.</summary>
internal sealed class DrillCommands(Verbs verbs)
{
    private readonly Option<string> _servers = new("--server")
    {
        Description = "NFS addresses of the volume before and after the failover; if omitted, the owner runs the drill",
        HelpName = "ADDRESS:PORT,…",
    };

    private readonly Option<string?> _to = new("--to")
    {
        Description = "hand the volume over to this gateway; if omitted, simulate a crash of the owner",
        HelpName = "GATEWAY",
    };

    public Command Drill() => new("drill", "Test a failure on the running cluster")
    {
        verbs.Make(
            "failover", "Fail a volume over to another gateway and measure how long clients wait",
            [verbs.Volume, _servers, _to, verbs.Json], RunAsync),
    };

    private async Task RunAsync(Invocation run)
    {
        var result = run.Get(_servers) is { } servers
            ? await FailoverDrill.RunAsync(ReadServers(servers), run.Volume, () => ChangeOwnerAsync(run), TimeProvider.System, run.Stop)
            : ResultOf(await run.AskAsync<DrillReport>($"POST volumes/{run.Volume}/drill", new Drill(run.Get(_to) ?? "")));
        run.Report(
            new { LongestGapMilliseconds = result.LongestGap.TotalMilliseconds, result.Acknowledged, result.ContentIsRight }, $"{result}");
        if (!result.ContentIsRight) throw new OperationException(ErrorCode.DataLoss, "an acknowledged write was lost");
    }

    private static DrillResult ResultOf(DrillReport report) =>
        new(TimeSpan.FromMilliseconds(report.LongestGapMilliseconds), report.Acknowledged, report.ContentIsRight);

    private static List<IPEndPoint> ReadServers(string text)
    {
        var servers = new List<IPEndPoint>();
        foreach (var part in text.Split(',', StringSplitOptions.TrimEntries))
        {
            if (!IPEndPoint.TryParse(part, out var server)) throw new SettingException($"--server: '{part}' is not a valid address:port");
            servers.Add(server.Port == 0 ? new IPEndPoint(server.Address, 2049) : server);
        }

        return servers;
    }

    private Task ChangeOwnerAsync(Invocation run) => run.Get(_to) is { } to
        ? run.SendAsync($"POST volumes/{run.Volume}/move", new Move(to))
        : run.SendAsync($"POST volumes/{run.Volume}/abandon");
}
