using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using Gateway.Cluster.Alerts;
using Gateway.Cluster.Records;

namespace Gateway.Tests.Cluster.Alerts;

public sealed class WebhookTests
{
    private static readonly Alert Full = AlertRule.OverQuota.Raise("q", "Directory /[a](b) is full", "Delete files.") with { IsFiring = true };

    [TestCase("https://hooks.slack.com/services/a/b/c", ExpectedResult = "Json")]
    [TestCase("https://chat.googleapis.com/v1/spaces/a/messages?key=b", ExpectedResult = "Google")]
    [TestCase("https://discord.com/api/webhooks/1/a", ExpectedResult = "Discord")]
    [TestCase("https://discord.com/api/webhooks/1/a/slack", ExpectedResult = "Json")]
    [TestCase("https://notdiscord.com/api/webhooks/1/a", ExpectedResult = "Json")]
    [TestCase("https://prod-00.westus.logic.azure.com:443/workflows/a", ExpectedResult = "Teams")]
    [TestCase("https://a.36.environment.api.powerplatform.com/powerautomate/a", ExpectedResult = "Teams")]
    public string The_host_decides_the_format(string url) => $"{WebhookBody.FormatOf(new Uri(url))}";

    [Test]
    public void Each_chat_gets_the_fields_that_it_needs()
    {
        const string title = "Nasgate: Directory /[a] (b) is full";
        static JsonObject Of(WebhookFormat format) => WebhookBody.Of(format, Full, Full.Summary, "gw");

        Assert.That(Of(WebhookFormat.Google).ToJsonString(), Is.EqualTo($$"""{"text":"{{title}}\nDelete files."}"""));
        Assert.That(Of(WebhookFormat.Discord).ToJsonString(), Is.EqualTo($$$"""{"content":"{{{title}}}\nDelete files.","allowed_mentions":{"parse":[]}}"""));
        var teams = Of(WebhookFormat.Teams);
        var card = teams["attachments"]![0]!;
        Assert.That(
            $"{teams["type"]} {teams["rule"]} {card["contentType"]} {card["content"]!["type"]} {card["content"]!["body"]![0]!["text"]}",
            Is.EqualTo($"message OverQuota application/vnd.microsoft.card.adaptive AdaptiveCard {title}"));
    }

    [Test]
    public void Discord_gets_no_more_than_it_takes() =>
        Assert.That((string)WebhookBody.Of(WebhookFormat.Discord, Full, new string('x', 5000), "gw")["content"]!, Has.Length.AtMost(2000));

    [Test]
    public async Task Name_and_password_are_sent_and_a_refusal_is_shown_without_secrets()
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        var heard = TakeAsync(server, 404, "no such hook:\n/hook/T0ps3cret for p@ss");

        await Assert.ThatAsync(
            () => WebhookPost.SendAsync(new Uri($"http://nas:p%40ss@{server.LocalEndpoint}/hook/T0ps3cret"), [], default),
            Throws.TypeOf<IOException>().With.Message.EqualTo("127.0.0.1 returned HTTP 404: no such hook: /hook/… for …"));

        Assert.That((await heard).Headers, Does.Contain($"Authorization: Basic {Convert.ToBase64String("nas:p@ss"u8)}"));
    }

    /// <summary>Plays the server for one request.</summary>
    internal static async Task<(List<string> Headers, JsonNode Body)> TakeAsync(TcpListener server, int status, string answer = "")
    {
        using var client = await server.AcceptTcpClientAsync();
        using var reader = new StreamReader(client.GetStream());
        var headers = new List<string>();
        char[] body = [];
        while (await reader.ReadLineAsync() is { Length: > 0 } line)
        {
            headers.Add(line);
            if (line.Split(": ") is ["Content-Length", var length]) body = new char[int.Parse(length)];
        }

        await reader.ReadBlockAsync(body);
        client.Client.Send(Encoding.ASCII.GetBytes($"HTTP/1.1 {status} -\r\nContent-Length: {answer.Length}\r\n\r\n{answer}"));
        return (headers, JsonNode.Parse(new string(body))!);
    }
}
