using System.Net.Sockets;
using Gateway.Cluster;
using Gateway.Sockets;
using MailKit;
using MailKit.Net.Smtp;
using MailKit.Security;
using MimeKit;

namespace Gateway.Alerts;

/// <summary>Hands a mail to a server.</summary>
internal static class Mail
{
    /// <summary>On this port TLS begins at once (RFC 8314).</summary>
    private const int SubmissionsPort = 465;

    /// <exception cref="IOException">The server has not taken it.</exception>
    public static async Task SendAsync(MailSettings mail, string subject, string text, CancellationToken cancellation)
    {
        if (!HostPort.TryParse(mail.Server, MailSettings.UsualPort, out var server)) throw new IOException("That is no host:port.");

        var security = server.Port == SubmissionsPort ? SecureSocketOptions.SslOnConnect
            : mail.StartTls ? SecureSocketOptions.StartTls
            : SecureSocketOptions.None;
        try
        {
            using var message = new MimeMessage(
                InternetAddressList.Parse(mail.From), InternetAddressList.Parse(mail.To), subject, new TextPart("plain") { Text = text });

            // Like our other TLS clients. A gateway without a way to the internet could not fetch the lists.
            using var client = new SmtpClient { CheckCertificateRevocation = false };
            await client.ConnectAsync(server.Host, server.Port, security, cancellation);
            if (mail.User.Length > 0) await client.AuthenticateAsync(mail.User, mail.Password, cancellation);
            await client.SendAsync(message, cancellation);
            await client.DisconnectAsync(quit: true, cancellation);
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
}
