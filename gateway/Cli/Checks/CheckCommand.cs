using System.CommandLine;
using System.Net;
using System.Net.Mime;
using Gateway.Administration.Api;
using Gateway.Cli.Calls;
using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Twins;
using Gateway.Cluster.Records;
using Gateway.Settings;

namespace Gateway.Cli.Checks;

/// <summary>The command <c>check</c>. It takes the options of <c>up</c>, and always checks this machine.</summary>
internal sealed class CheckCommand(
    Verbs verbs, CommonSettings common, GatewaySettings settings, Func<ParseResult, SettingSources> sources)
{
    /// <summary>People run the command when the machine is in trouble, so the gateway may be slow.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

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
        List<Finding> findings = [.. MachineChecks.Run(options), .. CheckMember(machine)];
        if (machine.ReadIdentity() is not { Own.Witness: true }) findings.AddRange(await CheckGatewayAsync(options, parse, stop));

        using var run = new Invocation(verbs, parse, stop);
        run.Print(findings, "verdict,topic,finding", findings.Select(Row));
        return findings.Exists(finding => finding.Verdict == Verdict.Problem) ? ExitCode.Failure : ExitCode.Success;
    }

    private async Task<IEnumerable<Finding>> CheckGatewayAsync(GatewayOptions options, ParseResult parse, CancellationToken stop)
    {
        var secret = CheckSecret(options.Process, common.SecretFile.IsSet(parse, sources(parse)));
        if (await IsGatewayAtAsync(options.HttpPort, stop) is not { } isRunning)
        {
            var text = $"the server on port {options.HttpPort} has not answered in {Patience.TotalSeconds} s. A gateway may be overloaded";
            return [.. secret, new Finding(Verdict.Problem, "health", text, PortChecks.ShowListener(options.HttpPort))];
        }

        return
        [
            PortChecks.CheckPortmap(options, isRunning ? await HealthCheck.FindStatusAsync(verbs, parse, stop) : null),
            .. secret,
            .. isRunning ? await HealthCheck.RunAsync(verbs, parse, stop) : PortChecks.Run(options),
        ];
    }

    /// <summary>Checks that a machine of a cluster still has the files by which the others know it.</summary>
    private static IEnumerable<Finding> CheckMember(MachineDirectory directory)
    {
        if (LostMachineFile.Describe(directory) is { } loss)
            yield return new Finding(Verdict.Problem, "machine", loss, LostMachineFile.Advice);
        else if (TwinMark.Describe(directory) is { } copy)
            yield return new Finding(Verdict.Problem, "machine", copy, TwinMark.Advice);
        else if (directory.ReadIdentity() is { Own.Witness: true })
            yield return new Finding(Verdict.Ok, "machine", "a witness; nasgate machine list on another machine shows its state");
    }

    /// <summary>Detects a gateway on an HTTP port, whatever its secret. Null if a server is there but silent.</summary>
    private static async Task<bool?> IsGatewayAtAsync(int port, CancellationToken stop)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false }) { Timeout = Patience };
        try
        {
            // A gateway refuses a caller without a token, unless it is still starting.
            using var answer = await http.GetAsync(
                $"http://{IPAddress.Loopback}:{port}{Route.Prefix}status", HttpCompletionOption.ResponseHeadersRead, stop);
            return answer.Content.Headers.ContentType?.MediaType == MediaTypeNames.Application.ProblemJson
                && answer.StatusCode is HttpStatusCode.Unauthorized or HttpStatusCode.TooManyRequests or HttpStatusCode.ServiceUnavailable;
        }
        catch (TaskCanceledException error) when (error.InnerException is TimeoutException)
        {
            return null;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }

    /// <summary>Checks that the data in the data directory still has its secret.</summary>
    /// <param name="isNamed">Whether the secret file is set. Otherwise <c>up</c> and <c>serve</c> have different defaults.</param>
    private static IEnumerable<Finding> CheckSecret(ProcessOptions process, bool isNamed)
    {
        var (data, own) = (process.DataDirectory, CommonSettings.OwnSecretFile(process.DataDirectory));
        var isOwn = !isNamed && (File.Exists(own) || LostSecret.FindOwnNodes(data).Any());
        if (LostSecret.Describe(isOwn ? own : process.SecretFile, LostSecret.FindUpData(data)) is { } loss)
            yield return new Finding(Verdict.Problem, "secret", loss, LostSecret.Advice);
    }
}
