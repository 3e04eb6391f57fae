using Gateway.Cluster.Records;

namespace Gateway.Cluster.Alerts;

/// <summary>An alert as a mail and as a webhook.</summary>
internal sealed class AlertMessage(Alert alert, string gateway)
{
    private readonly HashSet<string> _mailed = [];

    /// <summary>At least one recipient has received the mail. A retry goes only to the others.</summary>
    public bool IsMailed => _mailed.Count > 0;

    private string Headline => PlainText.Of(alert.IsFiring ? alert.Summary : $"Resolved: {alert.Summary}");

    public Task MailAsync(MailSettings mail, CancellationToken cancellation)
    {
        var advice = alert.IsFiring ? PlainText.Of(alert.Advice) + "\n" : "";
        var text = $"{Headline}.\n{advice}\nSince {alert.Since:u}, reported by gateway {gateway}.\n";
        return Mail.SendAsync(mail, $"Nasgate: {Headline}", text, _mailed, cancellation);
    }

    /// <param name="format">Null to detect the format from the URL.</param>
    public Task PostAsync(Uri url, WebhookFormat? format, CancellationToken cancellation) =>
        WebhookPost.SendAsync(url, WebhookBody.Of(format ?? WebhookBody.FormatOf(url), alert, Headline, gateway), cancellation);
}
