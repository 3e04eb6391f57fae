using Gateway.Lab.Guides;

namespace Gateway.Lab.Faults;

/// <summary>
/// A service address that returns to a machine must not find its old connections there. A client that reuses its port would get no reset
/// for its connection to the failed owner, and hang for minutes.
/// </summary>
[TestFixture]
public sealed class ClosedConnectionTests
{
    [TestCase("0.0.0.0", "10.0.0.50", 24)]
    [TestCase("::", "10.0.0.50", 24)]
    [TestCase("::", "fd00::50", 64)]
    public async Task AreDiscardedWhenTheAddressIsAcquired(string listen, string address, int prefix)
    {
        const string Closed = "ss -Htn state time-wait state fin-wait-2 sport = :2049";
        using var site = new GuideSite();
        var server = await site.AddServerAsync(1);

        // A gateway that gives its address up first leaves nothing behind. One that stops while the address is there closes in order.
        await server.RunAsync($"ip address add {address}/{prefix} dev eth0 {(prefix == 64 ? "nodad" : "")}");
        await server.WriteAsync("/etc/nasgate/nasgate.json", $$"""{ "listen": "{{listen}}" }""");
        await StartAsync(server);
        await server.RunAsync($"cat < /dev/tcp/{address}/2049 > /dev/null 2>&1 &");
        await server.RepeatAsync("ss -Htnp state established sport = :2049 | grep pid=");

        Assert.That(await server.RunAsync($"systemctl stop nasgate; {Closed}"), Does.Contain(address));
        await server.RunAsync($"ip address del {address}/{prefix} dev eth0");
        await server.WriteAsync("/etc/nasgate/nasgate.json", $$"""{ "listen": "{{listen}}", "address": "files={{address}}/{{prefix}}@eth0" }""");
        await StartAsync(server);
        if ((await server.RunAsync("cat $LAB_WORK/nasgate.log")).Contains("address: Operation not supported", StringComparison.Ordinal))
            Assert.Ignore("This kernel cannot discard closed connections.");

        Assert.That(await server.RunAsync(Closed), Does.Not.Contain(address));
        await server.RunAsync($": < /dev/tcp/{address}/2049");
    }

    private static async Task StartAsync(GuideComputer server)
    {
        await server.RunAsync("systemctl enable --now nasgate");
        await server.AwaitLineAsync("nasgate", "nasgate: ready");
    }
}
