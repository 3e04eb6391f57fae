using System.CommandLine;
using Gateway.Alerts;
using Gateway.Api.Resources;
using Gateway.Cli.Calls;
using Gateway.Settings;

namespace Gateway.Cli.Checks;

/// <summary>The command <c>check</c>. It takes the options of <c>up</c>, and always checks this machine.</summary>
internal sealed class CheckCommand(
    Verbs verbs, CommonSettings common, GatewaySettings settings, Func<ParseResult, SettingSources> sources)
{
    public Command Check()
    {
        var command = new Command("check", "Check this machine for problems, before or after starting a gateway") { verbs.Json };
        foreach (var option in settings.Options) command.Add(option);
        command.SetAction(RunAsync);
        return command;
    }

    private static object?[] Row(Finding one) => [one.Verdict, one.Topic, one.Help is null ? one.Text : $"{one.Text}  -> {one.Help}"];

    private async Task<int> RunAsync(ParseResult parse, CancellationToken stop)
    {
        var options = settings.ReadForUp(parse, sources(parse));
        List<Finding> findings = [.. MachineChecks.Run(options), PortChecks.CheckPortmap(options)];
        findings.AddRange(SecretCheck.Run(options.Process, common.SecretFile.IsSet(parse, sources(parse))));
        findings.AddRange(await RunningGateway.IsAtAsync(options.HttpPort, stop) ? await AskAsync(parse, stop) : PortChecks.Run(options));

        using var run = new Invocation(verbs, parse, stop);
        run.Print(findings, "verdict,topic,finding", findings.Select(Row));
        return findings.Exists(finding => finding.Verdict == Verdict.Problem) ? ExitCode.Failure : ExitCode.Success;
    }

    private async Task<IEnumerable<Finding>> AskAsync(ParseResult parse, CancellationToken stop)
    {
        try
        {
            using var api = verbs.Access.OpenLocal(parse);
            var (health, _, alerts, _, _) = await api.AskAsync<Overview>($"GET overview", null, stop);
            var first = health.State == HealthState.Well
                ? new Finding(Verdict.Ok, "health", $"{health.Summary}. {health.Reason}")
                : new Finding(Verdict.Problem, "health", health.Summary, health.Reason);
            return alerts.Select(alert => new Finding(Verdict.Warning, "alert", alert.Summary, alert.Advice)).Prepend(first)
                .DistinctBy(one => one.Text);
        }
        catch (Exception error) when (Failure.IsOfCall(error))
        {
            return [new Finding(Verdict.Problem, "health", error.Message)];
        }
    }
}
