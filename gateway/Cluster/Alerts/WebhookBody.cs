using System.Text.Json;
using System.Text.Json.Nodes;
using Gateway.Cluster.Records;

namespace Gateway.Cluster.Alerts;

/// <summary>An alert in the format of a webhook.</summary>
internal static class WebhookBody
{
    /// <summary>Discord accepts 2,000 characters, Google Chat more.</summary>
    private const int LettersMax = 1900;

    public static WebhookFormat FormatOf(Uri url)
    {
        if (IsIn("chat.googleapis.com")) return WebhookFormat.Google;
        if (IsIn("logic.azure.com") || IsIn("api.powerplatform.com")) return WebhookFormat.Teams;

        // With this suffix, Discord accepts Slack's format.
        if (url.AbsolutePath.TrimEnd('/').EndsWith("/slack", StringComparison.Ordinal)) return WebhookFormat.Json;
        return IsIn("discord.com") || IsIn("discordapp.com") ? WebhookFormat.Discord : WebhookFormat.Json;

        bool IsIn(string domain) => $".{url.Host}".EndsWith($".{domain}", StringComparison.Ordinal);
    }

    public static JsonObject Of(WebhookFormat format, Alert alert, string headline, string gateway)
    {
        var title = WithoutMarkup($"Nasgate: {headline}");
        string[] lines = alert.IsFiring ? [title, WithoutMarkup(PlainText.Of(alert.Advice))] : [title];
        var text = string.Concat(string.Join('\n', lines).EnumerateRunes().Take(LettersMax));
        if (format == WebhookFormat.Google) return new JsonObject { ["text"] = text };
        if (format == WebhookFormat.Discord)
            return new JsonObject { ["content"] = text, ["allowed_mentions"] = new JsonObject { ["parse"] = new JsonArray() } };

        var body = new JsonObject
        {
            ["text"] = title,
            ["status"] = alert.IsFiring ? "firing" : "resolved",
            ["id"] = alert.Id,
            ["rule"] = alert.Rule,
            ["severity"] = JsonNamingPolicy.CamelCase.ConvertName(alert.Severity.ToString()),
            ["summary"] = alert.Summary,
            ["advice"] = alert.Advice,
            ["since"] = alert.Since,
            ["gateway"] = gateway,
        };
        if (format == WebhookFormat.Teams) (body["type"], body["attachments"]) = ("message", new JsonArray(CardOf(lines)));
        return body;
    }

    // Users choose the names of directories, and chat servers interpret these characters as links and mentions.
    private static string WithoutMarkup(string text) =>
        text.Replace('<', '‹').Replace('>', '›').Replace("](", "] (", StringComparison.Ordinal);

    private static JsonObject CardOf(string[] lines) => new()
    {
        ["contentType"] = "application/vnd.microsoft.card.adaptive",
        ["contentUrl"] = null,
        ["content"] = new JsonObject
        {
            ["$schema"] = "http://adaptivecards.io/schemas/adaptive-card.json",
            ["type"] = "AdaptiveCard",
            ["version"] = "1.2",
            ["body"] =
                new JsonArray([.. lines.Select(line => new JsonObject { ["type"] = "TextBlock", ["text"] = line, ["wrap"] = true })]),
        },
    };
}
