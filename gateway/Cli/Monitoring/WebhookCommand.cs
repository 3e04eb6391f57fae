using System.CommandLine;
using Gateway.Administration.Api;
using Gateway.Administration.Api.Resources;
using Gateway.Cli.Calls;
using Gateway.Cluster.Records;
using Gateway.Settings;

namespace Gateway.Cli.Monitoring;

/// <summary>The command <c>setting set webhook</c>. The URL is not an argument, because it is a secret.</summary>
internal sealed class WebhookCommand(Verbs verbs)
{
    private readonly Option<string> _format =
        Verbs.Option<string>("--format", "json, teams, discord or google; chosen by the URL's host if omitted", "NAME")
            .AcceptOnlyFromAmong([.. Enum.GetValues<WebhookFormat>().Select(format => ApiJson.NameOf(format))]);

    public Command Make() => verbs.Make("webhook", "Post alerts to a URL read from standard input", [_format, verbs.Json], RunAsync);

    public static string Describe(SettingsReport settings) =>
        $"Alerts are posted to {settings.WebhookHost} in the format {ApiJson.NameOf(settings.WebhookFormat ?? WebhookFormat.Json)}.";

    private async Task RunAsync(Invocation run)
    {
        WebhookFormat? format = run.Get(_format) is { } name ? Enum.Parse<WebhookFormat>(name, ignoreCase: true) : null;
        await run.SendAsync($"PUT settings/webhook", new Webhook(WrittenText.ReadLine(Console.In)?.Trim() ?? "", format));
        var now = await run.AskAsync<SettingsReport>($"GET settings");
        run.Report(now, $"{Describe(now)} To test it: {run.FormatCommand("alert test")}");
    }
}
