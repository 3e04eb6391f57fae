using Gateway.Tests.Administration.Api;

namespace Gateway.Tests.Cluster.Alerts;

public sealed class HealthTests : ApiFixture
{
    [Test]
    public async Task A_share_or_export_without_its_directory_is_a_warning_that_monitors_can_ask_for()
    {
        async Task<(int, int, int)> ProbeAsync() => (
            await StatusAsync("HEAD health", null, ""), await StatusAsync("HEAD health/probe", null, ""), await StatusAsync("GET health/probe?strict=true", null, ""));
        async Task<string[]> AlertsAsync() => [.. (await AskAsync("GET alerts"))["items"]!.AsArray().Select(one => $"{one!["id"]}").Where(id => id.StartsWith("DirectoryMissing"))];

        await AskAsync("POST volumes/files/directories?path=/hr");
        await AskAsync("PUT shares/hr", new { directory = "hr" });
        await AskAsync("PUT exports?path=/hr", new { directory = "hr", clients = new[] { new { match = "127.0.0.1" } } });
        await AskAsync("DELETE volumes/files/files?path=/hr");

        await UntilAsync(async () => (await AlertsAsync()).Length == 2);
        Assert.That(await AlertsAsync(), Is.EquivalentTo(["DirectoryMissing:share/hr", "DirectoryMissing:export//hr"]));
        Assert.That(await ProbeAsync(), Is.EqualTo((200, 200, 503)));
    }
}
