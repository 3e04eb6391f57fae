using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using Gateway.Tests.Api;

namespace Gateway.Tests.Alerts;

public sealed class NotifierTests : ApiFixture
{
    [Test]
    public async Task An_alert_arrives_by_mail_and_after_a_refusal_by_webhook_with_its_names_as_text()
    {
        using TcpListener smtp = new(IPAddress.Loopback, 0), hook = new(IPAddress.Loopback, 0);
        smtp.Start();
        hook.Start();
        await AskAsync("PUT settings/mail", new { server = $"{smtp.LocalEndpoint}", from = "nas@example.org", to = "ops@example.org", startTls = false });
        await AskAsync("PUT settings/webhook", new { url = $"http://{hook.LocalEndpoint}/hook" });
        var path = Uri.EscapeDataString("/<!channel>\r\nBcc: other@example.org");
        await AskAsync($"POST volumes/files/directories?path={path}");
        await AskAsync($"PUT volumes/files/quotas/directory?name={path}", new { hardFiles = 1 });

        var mail = (await MailTests.TakeAsync(smtp).WaitAsync(Patience)).Split("\n\n");
        Assert.That(mail[0], Does.Contain("RCPT TO:<ops@example.org>").And.Contain("text/plain").And.Not.Contain("\nBcc"));
        Assert.That(mail[1], Does.StartWith("Directory /<!channel>??Bcc: other@example.org has reached"));

        await TakePostAsync(hook, 503).WaitAsync(Patience);
        var post = await TakePostAsync(hook, 200).WaitAsync(Patience);
        Assert.That($"{post["rule"]} {post["status"]} {post["text"]}", Does.StartWith("OverQuota firing Nasgate: Directory /‹!channel›??Bcc"));
    }

    private static async Task<JsonNode> TakePostAsync(TcpListener server, int status)
    {
        using var client = await server.AcceptTcpClientAsync();
        using var reader = new StreamReader(client.GetStream());
        char[] body = [];
        while (await reader.ReadLineAsync() is { Length: > 0 } line)
        {
            if (line.Split(": ") is ["Content-Length", var length]) body = new char[int.Parse(length)];
        }

        await reader.ReadBlockAsync(body);
        client.Client.Send(Encoding.ASCII.GetBytes($"HTTP/1.1 {status} -\r\nContent-Length: 0\r\n\r\n"));
        return JsonNode.Parse(new string(body))!;
    }
}
