using System.Net.Sockets;
using Gateway.Cluster.Records;
using Gateway.Network.Sockets;
using MailKit;
using MailKit.Net.Smtp;
using MailKit.Security;
using MimeKit;

namespace Gateway.Cluster.Alerts;

/// <summary>Submits a mail to an SMTP server.</summary>
internal static class Mail
{
    /// <summary>This port uses implicit TLS (RFC 8314).</summary>
    private const int SubmissionsPort = 465;

    /// <param name="served">The recipients that already have the mail. Those that the server accepts are added.</param>
    /// <exception cref="IOException">The server rejected the mail, or some of its recipients.</exception>
    public static async Task SendAsync(MailSettings mail, string subject, string text, ISet<string> served, CancellationToken cancellation)
    {
        if (!HostPort.TryParse(mail.Server, MailSettings.UsualPort, out var server)) throw new IOException("Invalid host:port.");

        var security = server.Port == SubmissionsPort ? SecureSocketOptions.SslOnConnect
            : mail.StartTls ? SecureSocketOptions.StartTls
            : SecureSocketOptions.None;
        try
        {
            using var message = new MimeMessage(
                InternetAddressList.Parse(mail.From), InternetAddressList.Parse(mail.To), subject, new TextPart("plain") { Text = text });
            var recipients = message.To.Mailboxes.Where(one => !served.Contains(one.Address)).ToList();
            if (recipients.Count == 0) return;

            // Like our other TLS clients. A gateway without internet access could not fetch revocation lists.
            using var client = new SmtpClient { CheckCertificateRevocation = false };
            await client.ConnectAsync(server.Host, server.Port, security, cancellation);
            if (mail.User.Length > 0) await client.AuthenticateAsync(mail.User, mail.Password, cancellation);
            var request = new TolerantRequest(message, recipients);
            await client.SendAsync(request, cancellation);
            served.UnionWith(recipients.Select(one => one.Address).Except(request.Refusals.Keys));
            await client.DisconnectAsync(quit: true, cancellation);
            if (request.Refusals.Count > 0) throw new IOException($"{request.DescribeRefusals()}; sent to the other recipients");
        }
        catch (SslHandshakeException error) when (error.ServerCertificate is not null)
        {
            throw new IOException($"This system does not trust the server's certificate for {server.Host}.");
        }
        catch (Exception error) when (
            error is CommandException or ProtocolException or AuthenticationException or SslHandshakeException or SocketException
                or NotSupportedException or InvalidOperationException or ParseException)
        {
            throw new IOException(error.Message, error);
        }
    }

    /// <summary>Continues after a rejected recipient.</summary>
    private sealed class TolerantRequest(MimeMessage message, IEnumerable<MailboxAddress> recipients)
        : SmtpSendRequest(message, message.From.Mailboxes.First(), recipients)
    {
        public Dictionary<string, string> Refusals { get; } = [];

        public string DescribeRefusals() => string.Join("; ", Refusals.Select(one => $"{one.Key} was rejected ({one.Value})"));

        public override void OnRecipientNotAccepted(MailboxAddress mailbox, SmtpResponse response) =>
            Refusals[mailbox.Address] = PlainText.Of($"{(int)response.StatusCode} {response.ResponseText}");

        public override void OnNoRecipientsAccepted() => throw new IOException(DescribeRefusals());
    }
}
