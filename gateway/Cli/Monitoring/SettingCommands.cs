using System.CommandLine;
using Gateway.Administration.Api;
using Gateway.Administration.Api.Resources;
using Gateway.Administration.Operations.Sharing;
using Gateway.Cli.Calls;
using Gateway.Cluster.Records;
using Gateway.Identity.Users;
using Gateway.Settings;

namespace Gateway.Cli.Monitoring;

/// <summary>The commands under <c>setting</c>.</summary>
internal sealed class SettingCommands(Verbs verbs)
{
    private readonly Option<string> _format =
        Verbs.Option<string>("--format", "json, teams, discord or google; chosen by the URL's host if omitted", "NAME")
            .AcceptOnlyFromAmong([.. Enum.GetValues<WebhookFormat>().Select(format => ApiJson.NameOf(format))]);

    public Command Setting()
    {
        var any = Verbs.Argument(
            "NAME", "mail, webhook, syslog, audit-reads, second-factor, network, nfs, nfs4, name, discovery, balance or majority-reads");
        var name = Verbs.Argument("NAME", "mail, webhook or syslog");
        return new Command("setting", "Manage the settings that change at run time")
        {
            verbs.Make("list", "List the settings", [verbs.Json], ListAsync),
            verbs.Make(
                "show", "Show a setting, without its secrets", [any, verbs.Json],
                run => run.Get(any) == Nfs4Command.Name ? Nfs4Command.ShowAsync(run) : ShowAsync(run, run.Get(any))),
            new Command("set", "Change a setting")
            {
                new MailCommand(verbs).Make(),
                SetWebhook(),
                new SyslogCommand(verbs).Make(),
                Switch("audit-reads", "Record reads in the audit trail too"),
                SecondFactor(),
                new NetworkCommands(verbs).Network(),
                new NetworkCommands(verbs).Nfs(),
                new Nfs4Command(verbs).Make(),
                Name(),
                Switch("discovery", "Announce the server to Finder, Explorer and Linux desktops"),
                Switch("balance", "Move volumes that have their own address between gateways, by load"),
                Switch("majority-reads", "Confirm each read with a majority of nodes, for virtual machines that may be paused"),
            },
            verbs.Change(
                "remove", "Turn mail, the webhook or syslog off", [name], run => run.SendAsync($"DELETE settings/{run.Get(name)}"),
                run => $"{run.Get(name)} is off"),
        };
    }

    private static async Task ListAsync(Invocation run)
    {
        var all = await run.AskAsync<SettingsReport>($"GET settings");
        run.Print(
            all, "setting,value",
            [
                ["mail", all.Mail is { } mail ? $"to {mail.To} via {mail.Server}" : "off"],
                ["webhook", all.WebhookHost ?? "off"],
                ["syslog", all.Syslog?.Server ?? "off"],
                ["audit-reads", all.AuditsReads ? "on" : "off"],
                ["network", all.ServesNetwork ? "on" : "off"],
                ["nfs", Summarize(all.Nfs)],
                [Nfs4Command.Name, all.Nfs4 is { On: true } ? "on" : "off"],
                ["name", DescribeName(all)],
                ["discovery", all.Discovery ? "on" : "off"],
                ["balance", all.Balances ? "on" : "off"],
                ["second-factor", ApiJson.NameOf(all.SecondFactor)],
                ["majority-reads", all.MajorityReads ? "on" : "off"],
            ]);
    }

    private static async Task ShowAsync(Invocation run, string name)
    {
        var all = await run.AskAsync<SettingsReport>($"GET settings");
        if (name == "name")
        {
            run.Report(new { Name = name, On = true, Value = new { all.Name, all.LocalName } }, DescribeName(all));
            return;
        }

        var (isOn, value, lines) = name switch
        {
            "mail" => (all.Mail is not null, all.Mail, all.Mail is { } mail ? MailCommand.Describe(null, mail) : []),
            "syslog" => (all.Syslog is not null, all.Syslog, all.Syslog is { } syslog ? SyslogCommand.Describe(null, syslog) : []),
            "webhook" when all.WebhookHost is not null =>
                (true, new { Host = all.WebhookHost, Format = all.WebhookFormat }, [DescribeWebhook(all)]),
            "webhook" => Plain(false),
            "audit-reads" => Plain(all.AuditsReads),
            "network" => Plain(all.ServesNetwork),
            "nfs" => (Summarize(all.Nfs) != "off", all.Nfs, all.Nfs is null ? [] : NetworkCommands.Describe(all.Nfs)),
            "discovery" => Plain(all.Discovery),
            "balance" => Plain(all.Balances),
            "majority-reads" => Plain(all.MajorityReads),
            "second-factor" => all.SecondFactor == FactorRule.Off
                ? Plain(false)
                : (true, new FactorSetting(all.SecondFactor), [$"required for {ApiJson.NameOf(all.SecondFactor)}"]),
            _ => throw OperationException.NotFound("setting", name),
        };
        run.Report(new { Name = name, On = isOn, Value = value }, lines.Prepend($"{name} is {(isOn ? "on" : "off")}"));

        static (bool, object?, IEnumerable<string>) Plain(bool isOn) => (isOn, null, []);
    }

    private Command SecondFactor()
    {
        var who = Verbs.Argument("WHO", "off, administrators or everybody").AcceptOnlyFromAmong("off", "administrators", "everybody");
        return verbs.Change(
            "second-factor", "Require a one-time code for the console and for nasgate login", [who],
            run => run.SendAsync($"PUT settings/second-factor", new FactorSetting(Enum.Parse<FactorRule>(run.Get(who), ignoreCase: true))),
            run => run.Get(who) == "off" ? "a second factor is optional" : "those who have none must set it up: nasgate account enrol");
    }

    private static string DescribeName(SettingsReport all) => all.LocalName is "" || all.LocalName == $"{all.Name}.local"
        ? all.LocalName
        : $"{all.LocalName} (another device had {all.Name}.local)";

    private Command Name()
    {
        var name = Verbs.Argument("NAME", "up to 15 letters, digits and hyphens");
        return verbs.Change(
            "name", "Set the name by which computers find the server: NAME.local", [name],
            run => run.SendAsync($"PUT settings/name", new NetworkName(run.Get(name))));
    }

    private Command Switch(string name, string description)
    {
        var state = Verbs.Argument("STATE", "on or off").AcceptOnlyFromAmong("on", "off");
        return verbs.Change(name, description, [state], run => run.SendAsync($"PUT settings/{name}", new Switch(run.Get(state) == "on")));
    }

    private static string Summarize(NfsReport? report) => report is null or { Clients: [], OtherExports: [] }
        ? "off"
        : string.Join(", ", report.Clients.Concat(report.OtherExports.Select(path => $"the clients of {path}")));

    private static string DescribeWebhook(SettingsReport settings) =>
        $"Alerts are posted to {settings.WebhookHost} in the format {ApiJson.NameOf(settings.WebhookFormat ?? WebhookFormat.Json)}.";

    // The URL is not an argument, because it is a secret.
    private Command SetWebhook() =>
        verbs.Make("webhook", "Post alerts to a URL read from standard input", [_format, verbs.Json], SetWebhookAsync);

    private async Task SetWebhookAsync(Invocation run)
    {
        WebhookFormat? format = run.Get(_format) is { } name ? Enum.Parse<WebhookFormat>(name, ignoreCase: true) : null;
        await run.SendAsync($"PUT settings/webhook", new Webhook(WrittenText.ReadLine(run.Input)?.Trim() ?? "", format));
        var now = await run.AskAsync<SettingsReport>($"GET settings");
        run.Report(now, $"{DescribeWebhook(now)} To test it: {run.FormatCommand("alert test")}");
    }
}
