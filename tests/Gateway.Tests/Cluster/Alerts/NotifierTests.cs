using System.Net;
using System.Net.Sockets;
using Gateway.Cluster.Alerts;
using Gateway.Cluster.Records;
using Gateway.Cluster.Reports;
using Gateway.Tests.Administration.Api;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Cluster.Alerts;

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

        await WebhookTests.TakeAsync(hook, 503).WaitAsync(Patience);
        var (_, post) = await WebhookTests.TakeAsync(hook, 200).WaitAsync(Patience);
        Assert.That($"{post["rule"]} {post["status"]} {post["text"]}", Does.StartWith("OverQuota firing Nasgate: Directory /‹!channel›??Bcc"));
    }

    [Test]
    public async Task A_refused_recipient_does_not_delay_the_next_alert()
    {
        using var smtp = new TcpListener(IPAddress.Loopback, 0);
        smtp.Start();
        var seal = new AdminSeal(Secret);
        var mail = new MailSettings($"{smtp.LocalEndpoint}", "nas@example.org", "gone@example.org, ops@example.org", "", seal.SealSetting(""), false);
        var events = new EventLog(Path.Combine(Options.Process.DataDirectory, "other.json"), "gw", TimeProvider.System, NullLogger.Instance);
        await using var notifier = new Notifier(() => new AdministrationRecord { Mail = mail }, seal, events, new BackgroundLoops(new StoppedTime()));

        foreach (var summary in new[] { "first", "second" })
        {
            notifier.Post(new AlertMessage(AlertRule.Damage.Raise("", summary, ""), "gw"));
            Assert.That(await MailTests.TakeAsync(smtp).WaitAsync(Patience), Does.Contain(summary));
        }

        Assert.That(events.Events[^1].Text, Does.Contain("gone@example.org was rejected"));
    }

    private sealed class StoppedTime : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            System.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, period);
    }
}
