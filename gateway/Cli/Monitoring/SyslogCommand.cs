using System.CommandLine;
using Gateway.Administration.Api.Resources;
using Gateway.Administration.Operations.Monitoring;
using Gateway.Cli.Calls;
using Gateway.Cli.Deployment;
using Gateway.Telemetry.Audit;

namespace Gateway.Cli.Monitoring;

/// <summary>The command <c>setting set syslog</c>. Omitted values stay unchanged.</summary>
internal sealed class SyslogCommand(Verbs verbs)
{
    private readonly Argument<string> _server = Verbs.Argument("SERVER", "host or host:port");

    private readonly Option<string> _authority =
        Verbs.Option<string>("--authority", "CA certificate that verifies the server; '' for the system's", "FILE");

    private readonly Option<string> _certificate =
        Verbs.Option<string>("--cert", "client certificate of the gateways; '' for none", "FILE");

    private readonly Option<string> _key = Verbs.Option<string>("--key", "private key of that certificate", "FILE");

    public Command Make() => verbs.Make(
        "syslog", "Send the audit trail to a syslog server, over TLS", [_server, _authority, _certificate, _key, verbs.Json], RunAsync);

    private static string? Read(string? file) => file is null or "" ? file : ClusterFile.Read(file);

    public static IEnumerable<string> Describe(SyslogTarget? old, SyslogTarget now)
    {
        yield return $"The audit trail is sent to {now.Server}, verified against "
            + (now.Authority.Length == 0 ? "the system's authorities" : "the given authority")
            + (now.Certificate is null ? "." : ", with a client certificate.");
        if (old is { Authority.Length: > 0 } && now.Authority.Length == 0) yield return "Removed: the authority.";
        if (old is { Certificate: not null } && now.Certificate is null) yield return "Removed: the client certificate.";
    }

    private async Task RunAsync(Invocation run)
    {
        var change = new SyslogChange(run.Get(_server), Read(run.Get(_authority)), Read(run.Get(_certificate)), Read(run.Get(_key)));
        var old = (await run.AskAsync<SettingsReport>($"GET settings")).Syslog;
        var now = await run.AskAsync<SyslogTarget>($"PATCH settings/syslog", change);
        run.Report(now, Describe(old, now));
    }
}
