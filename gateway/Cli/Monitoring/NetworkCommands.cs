using System.CommandLine;
using Gateway.Administration.Api.Resources;
using Gateway.Administration.Operations.Sharing;
using Gateway.Cli.Calls;
using Gateway.Cli.Files;
using Gateway.Cli.Printing;
using Gateway.Cluster.Alerts;
using Gateway.Nfs.Exports;

namespace Gateway.Cli.Monitoring;

/// <summary>The commands <c>setting set network</c> and <c>setting set nfs</c>.</summary>
internal sealed class NetworkCommands(Verbs verbs)
{
    private readonly Argument<string> _state = Verbs.Argument("STATE", "on or off").AcceptOnlyFromAmong("on", "off");
    private readonly Option<bool> _yes = Verbs.Option<bool>("--yes", "do not ask before a whole network may mount over NFS");

    private readonly Option<string> _nfs =
        Verbs.Option<string>("--nfs", "the computers that may use NFS, whose root is squashed; or off for none", "ADDRESS,…");

    public static IEnumerable<string> Describe(NfsReport report) =>
    [
        $"NFS clients of the volumes' own exports: {string.Join(", ", report.Clients.Prepend("this machine"))}",
        .. report.OtherExports.Select(path => $"the export {path} has clients of its own; see nasgate export list"),
    ];

    public Command Network() => verbs.Make(
        "network", "Make nasgate up serve the network (on) or only this machine (off)", [_state, _nfs, _yes, verbs.Json], SetNetworkAsync);

    public Command Nfs()
    {
        var clients = Verbs.Argument("ADDRESS,…", "the computers, whose root is squashed; or off for only this machine");
        return verbs.Make("nfs", "Choose the computers that may mount whole volumes over NFS", [clients, verbs.Json], async run =>
        {
            var report = await ChooseAsync(run, run.Get(clients));
            run.Report(report, Describe(report));
        });
    }

    private static Task<NfsReport> ChooseAsync(Invocation run, string clients) => run.AskAsync<NfsReport>(
        $"PUT settings/nfs", new NfsChoice(clients == "off" ? [] : clients.Split(',', StringSplitOptions.TrimEntries)));

    private async Task SetNetworkAsync(Invocation run)
    {
        var (isOn, before) = (run.Get(_state) == "on", await run.AskAsync<SettingsReport>($"GET settings"));
        var clients = run.Get(_nfs);
        if (isOn && before is { MayChooseNetwork: true, ServesNetwork: false } && AccessConsent.MayAsk(run, run.Get(_yes)))
        {
            // The clients that this command names need no confirmation.
            var exports = await run.AskAsync<List<ExportOptions>>($"GET exports");
            var lines = NfsExposure.Foretell(
                exports.Where(one => clients is null || !NfsExposure.IsOfVolume(one)),
                "To prevent that, add --nfs ADDRESS,… or --nfs off.");
            if (lines.Length > 0) AccessConsent.Tell(run, [.. lines], asks: true);
        }

        // The clients come first, so that no other computer ever gets in. They stay as they are if the gateway will refuse the rest.
        var chosen = before.MayChooseNetwork && clients is not null ? await ChooseAsync(run, clients) : null;
        await run.SendAsync($"PUT settings/network", new Switch(isOn));
        if ((await run.AskAsync<Health>($"GET health")).Warning is { } warning) SharingText.Warn([warning]);
        run.Report(new { Done = true }, chosen is null ? [] : Describe(chosen));
    }
}
