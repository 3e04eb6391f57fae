using System.CommandLine;
using Gateway.Alerts;
using Gateway.Api.Resources;
using Gateway.Cli.Calls;

namespace Gateway.Cli.Checks;

/// <summary>Asks the gateway that runs on this machine for its health and its alerts.</summary>
internal static class HealthCheck
{
    public static async Task<IEnumerable<Finding>> RunAsync(Verbs verbs, ParseResult parse, CancellationToken stop)
    {
        try
        {
            using var api = verbs.Access.OpenLocal(parse);
            var (health, _, alerts, _, _) = await api.AskAsync<Overview>($"GET overview", null, stop);
            var first = health.State == HealthState.Well
                ? new Finding(Verdict.Ok, "health", $"{health.Summary}. {health.Reason}")
                : new Finding(Verdict.Problem, "health", health.Summary, health.Reason);
            Finding[] risks = health.Warning is null ? [] : [new Finding(Verdict.Warning, "exports", health.Warning)];
            return alerts.Select(alert => new Finding(Verdict.Warning, "alert", alert.Summary, alert.Advice)).Prepend(first).Concat(risks)
                .DistinctBy(one => one.Text);
        }
        catch (Exception error) when (Failure.IsOfCall(error))
        {
            return [new Finding(Verdict.Problem, "health", error.Message)];
        }
    }
}
