using System.CommandLine;
using Gateway.Administration.Api.Client;
using Gateway.Administration.Api.Resources;
using Gateway.Administration.Operations.Sharing;
using Gateway.Cli.Calls;
using Gateway.Cli.Files;
using Gateway.Cli.Printing;
using Gateway.Cluster.Alerts;
using Gateway.Cluster.Reports;

namespace Gateway.Cli.Checks;

/// <summary>Asks the gateway that runs on this machine for its health, its alerts, and shares that give more than their list.</summary>
internal static class HealthCheck
{
    public static async Task<IEnumerable<Finding>> RunAsync(Verbs verbs, ParseResult parse, CancellationToken stop)
    {
        try
        {
            using var api = verbs.Access.OpenLocal(parse);
            var overview = await api.AskAsync<Overview>($"GET overview", null, stop);
            var (health, volumes, alerts, _, _) = overview;
            var first = health.State == HealthState.Well
                ? new Finding(Verdict.Ok, "health", $"{health.Summary}. {health.Reason}")
                : new Finding(Verdict.Problem, "health", health.Summary, health.Reason);
            Finding[] risks = health.Warning is null ? [] : [new Finding(Verdict.Warning, "exports", health.Warning)];
            return alerts.Select(alert => new Finding(Verdict.Warning, "alert", alert.Summary, alert.Advice)).Prepend(first).Concat(risks)
                .Concat((overview.Backups ?? []).Select(Describe))
                .DistinctBy(one => one.Text).Concat(await CheckSharesAsync(api, volumes.Select(volume => volume.Name), stop));
        }
        catch (Exception error) when (Failure.IsOfCall(error))
        {
            return [new Finding(Verdict.Problem, "health", error.Message)];
        }
    }

    /// <summary>Null if the gateway cannot be asked, which <see cref="RunAsync"/> reports.</summary>
    public static async Task<StatusReport?> FindStatusAsync(Verbs verbs, ParseResult parse, CancellationToken stop)
    {
        try
        {
            using var api = verbs.Access.OpenLocal(parse);
            return await api.AskAsync<StatusReport>($"GET status", null, stop);
        }
        catch (Exception error) when (Failure.IsOfCall(error))
        {
            return null;
        }
    }

    private static async Task<List<Finding>> CheckSharesAsync(ApiClient api, IEnumerable<string> volumes, CancellationToken stop)
    {
        var findings = new List<Finding>();
        foreach (var volume in volumes)
        {
            try
            {
                var found = await api.AskAsync<UnenforcedShares>($"GET volumes/{volume}/unenforced", null, stop);
                findings.AddRange(found.Items.SelectMany(Describe));
            }
            catch (OperationException error) when (error.Code is ErrorCode.Unavailable or ErrorCode.Unsupported or ErrorCode.Conflict)
            {
                // The health tells why a volume is not served, and an earlier version knows no limits.
            }
        }

        return findings;
    }

    private static Finding Describe(BackupReport backup) =>
        new(BackupText.NeedsAttention(backup) ? Verdict.Warning : Verdict.Ok, "backup", $"{backup.Name}: {BackupText.StateOf(backup)}");

    private static IEnumerable<Finding> Describe(UnenforcedShare share) =>
    [
        new(
            Verdict.Warning, "shares", $"the ACL of the share {share.Share} is not a limit for what is in it",
            $"nasgate share enforce {ShellWord.Quote(share.Share)}"),
        .. EnforceCommand.Describe(share).Select(line => new Finding(Verdict.Warning, "shares", line)),
    ];
}
