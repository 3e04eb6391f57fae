using System.Net;
using System.Net.Sockets;
using System.Text;
using Gateway.Cluster.Alerts;
using Gateway.Cluster.Records;

namespace Gateway.Tests.Cluster.Alerts;

public sealed class MailTests
{
    [Test]
    public async Task A_server_that_offers_only_plain_gets_the_password()
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        var heard = TakeAsync(server);

        await Mail.SendAsync(SettingsOf(server) with { StartTls = false }, "subject", "text", new HashSet<string>(), default);

        Assert.That(await heard, Does.Contain($"AUTH PLAIN {Convert.ToBase64String("\0nas\0secret"u8)}").And.Contain("RCPT TO:<b@example.org>"));
    }

    [Test]
    public async Task A_server_without_starttls_gets_nothing()
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        var heard = TakeAsync(server);

        await Assert.ThatAsync(() => Mail.SendAsync(SettingsOf(server), "subject", "text", new HashSet<string>(), default), Throws.TypeOf<IOException>().With.Message.Contain("STARTTLS"));

        Assert.That(await heard, Does.Not.Contain("AUTH").And.Not.Contain("MAIL"));
    }

    [Test]
    public async Task A_refused_recipient_is_named_and_the_others_get_the_mail_once()
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        var (mail, served) = (SettingsOf(server) with { StartTls = false, To = "gone@example.org, b@example.org" }, new HashSet<string>());
        async Task<string> SendAsync()
        {
            var heard = TakeAsync(server);
            await Assert.ThatAsync(
                () => Mail.SendAsync(mail, "subject", "text", served, default),
                Throws.TypeOf<IOException>().With.Message.StartWith("gone@example.org was rejected (550 no such user)"));
            return await heard;
        }

        Assert.That(await SendAsync(), Does.Contain("RCPT TO:<b@example.org>").And.Contain("Subject: subject"));
        Assert.That(await SendAsync(), Does.Contain("RCPT TO:<gone@example.org>").And.Not.Contain("b@example.org"));
    }

    /// <summary>Plays the server for one client, and returns all that it has sent.</summary>
    internal static async Task<string> TakeAsync(TcpListener server)
    {
        using var client = await server.AcceptTcpClientAsync();
        using var reader = new StreamReader(client.GetStream());
        var (heard, isContent) = (new StringBuilder(), false);
        client.Client.Send("220 ready\r\n"u8);
        while (await reader.ReadLineAsync() is { } line)
        {
            heard.Append(line).Append('\n');
            if (isContent && line != ".") continue;

            isContent = line == "DATA";
            client.Client.Send(line.Split(' ')[0] switch
            {
                "EHLO" => "250-hello\r\n250 AUTH PLAIN\r\n"u8,
                "AUTH" => "235 ok\r\n"u8,
                "RCPT" when line.Contains("gone@") => "550 no such user\r\n"u8,
                "DATA" => "354 go on\r\n"u8,
                _ => "250 ok\r\n"u8,
            });
        }

        return heard.ToString();
    }

    private static MailSettings SettingsOf(TcpListener server) => new($"{server.LocalEndpoint}", "nas@example.org", "a@example.org, b@example.org", "nas", "secret");
}
