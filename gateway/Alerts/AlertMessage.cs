using System.Net;
using System.Net.Mail;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Gateway.Cluster;
using Gateway.Sockets;

namespace Gateway.Alerts;

/// <summary>An alert as a mail and as a webhook.</summary>
internal sealed class AlertMessage(Alert alert, string gateway)
{
    private string Headline => PlainText.Of(alert.IsFiring ? alert.Summary : $"Over: {alert.Summary}");

    public async Task MailAsync(MailSettings mail, CancellationToken cancellation)
    {
        if (!HostPort.TryParse(mail.Server, MailSettings.UsualPort, out var server)) throw new SmtpException("That is no host:port.");

        using var client = new SmtpClient(server.Host, server.Port) { EnableSsl = mail.StartTls };
        if (mail.User.Length > 0) client.Credentials = new NetworkCredential(mail.User, mail.Password);
        var advice = alert.IsFiring ? PlainText.Of(alert.Advice) + "\r\n" : "";
        using var message = new MailMessage(mail.From, mail.To)
        {
            Subject = $"Nasgate: {Headline}",
            SubjectEncoding = Encoding.UTF8,
            Body = $"{Headline}.\r\n{advice}\r\nSince {alert.Since:u}, seen by {gateway}.\r\n",
            BodyEncoding = Encoding.UTF8,
        };
        await client.SendMailAsync(message, cancellation);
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
