using System.CommandLine;
using Gateway.Administration.Api.Resources;
using Gateway.Administration.Operations.Claims;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;

namespace Gateway.Cli.Files;

/// <summary>The commands under <c>claim snapshot</c>.</summary>
internal sealed class ClaimSnapshotCommands(Verbs verbs)
{
    private readonly Argument<string> _name = Verbs.Argument("NAME", "the snapshot's name");
    private readonly Argument<string> _claim = Verbs.Argument("CLAIM", "the claim's name");

    public Command Snapshot() => new("snapshot", "Manage the snapshots of claims")
    {
        verbs.Make("list", "List the snapshots of claims", [verbs.Volume, verbs.Json], run => run.ListAsync<ClaimSnapshotReport>(
            $"GET volumes/{run.Volume}/claim-snapshots", "name,claim,size,created",
            one => [one.Name, one.Claim, StatusTables.Size(one.SizeBytes), one.Made])),
        verbs.Make("show", "Show the snapshot of a claim", [_name, verbs.Volume, verbs.Json], run =>
            PrintAsync(run, $"GET volumes/{run.Volume}/claim-snapshots/{run.Get(_name)}", null)),
        verbs.Make("add", "Take a snapshot of a claim", [_name, _claim, verbs.Volume, verbs.Json], run =>
            PrintAsync(run, $"PUT volumes/{run.Volume}/claim-snapshots/{run.Get(_name)}", new NewClaimSnapshot(run.Get(_claim)))),
        verbs.Change(
            "remove", "Delete the snapshot of a claim", [_name, verbs.Volume],
            run => run.SendAsync($"DELETE volumes/{run.Volume}/claim-snapshots/{run.Get(_name)}"),
            run => $"deleted snapshot {run.Get(_name)}"),
    };

    private static async Task PrintAsync(Invocation run, FormattableString operation, object? body)
    {
        var one = await run.AskAsync<ClaimSnapshotReport>(operation, body);
        run.PrintFields(one, ("name", one.Name), ("claim", one.Claim), ("size", StatusTables.Size(one.SizeBytes)), ("created", one.Made));
    }
}
