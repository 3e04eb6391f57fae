using System.CommandLine;
using Gateway.Cli.Calls;
using Gateway.Cluster.Machines;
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
        var machine = new MachineDirectory(options.Process.DataDirectory);
        List<Finding> findings = [.. MachineChecks.Run(options), .. MemberCheck.Run(machine)];
        if (machine.ReadIdentity() is not { Own.Witness: true }) findings.AddRange(await CheckGatewayAsync(options, parse, stop));

        using var run = new Invocation(verbs, parse, stop);
        run.Print(findings, "verdict,topic,finding", findings.Select(Row));
        return findings.Exists(finding => finding.Verdict == Verdict.Problem) ? ExitCode.Failure : ExitCode.Success;
    }

    private async Task<IEnumerable<Finding>> CheckGatewayAsync(GatewayOptions options, ParseResult parse, CancellationToken stop)
    {
        var isRunning = await RunningGateway.IsAtAsync(options.HttpPort, stop);
        return
        [
            PortChecks.CheckPortmap(options, isRunning ? await HealthCheck.FindStatusAsync(verbs, parse, stop) : null),
            .. SecretCheck.Run(options.Process, common.SecretFile.IsSet(parse, sources(parse))),
            .. isRunning ? await HealthCheck.RunAsync(verbs, parse, stop) : PortChecks.Run(options),
        ];
    }
}
