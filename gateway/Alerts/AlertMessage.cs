using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Gateway.Cluster;

namespace Gateway.Alerts;

/// <summary>An alert as a mail and as a webhook.</summary>
internal sealed class AlertMessage(Alert alert, string gateway)
{
    private string Headline => PlainText.Of(alert.IsFiring ? alert.Summary : $"Over: {alert.Summary}");

    public Task MailAsync(MailSettings mail, CancellationToken cancellation)
    {
        var advice = alert.IsFiring ? PlainText.Of(alert.Advice) + "\n" : "";
        var text = $"{Headline}.\n{advice}\nSince {alert.Since:u}, seen by {gateway}.\n";
        return Mail.SendAsync(mail, $"Nasgate: {Headline}", text, cancellation);
    }

    public async Task PostAsync(string url, CancellationToken cancellation)
    {
        var body = new JsonObject
        {
            // Chat servers show this field, and take angle brackets in it for links and mentions.
            ["text"] = $"Nasgate: {Headline}".Replace('<', '‹').Replace('>', '›'),
            ["status"] = alert.IsFiring ? "firing" : "resolved",
            ["id"] = alert.Id,
            ["rule"] = alert.Rule,
            ["severity"] = JsonNamingPolicy.CamelCase.ConvertName(alert.Severity.ToString()),
            ["summary"] = alert.Summary,
            ["advice"] = alert.Advice,
            ["since"] = alert.Since,
            ["gateway"] = gateway,
        };
        using var client = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false });
        using var request = new HttpRequestMessage(HttpMethod.Post, url);
        request.Content = new StringContent(body.ToJsonString(), Encoding.UTF8, "application/json");
        using var response = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellation);
        response.EnsureSuccessStatusCode();
    }
}
