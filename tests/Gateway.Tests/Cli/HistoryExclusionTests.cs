namespace Gateway.Tests.Cli;

public sealed class HistoryExclusionTests : CommandFixture
{
    [OneTimeSetUp]
    public async Task MakeDirectoriesAsync()
    {
        foreach (var path in new[] { "/cam", "/cam/door", "/[work]" }) await RunAsync($"file mkdir {path}");
        await RunAsync("history exclude /cam");
    }

    [Test]
    public async Task A_directory_is_listed_until_it_is_included_again()
    {
        Assert.That(await RunAsync("history exclude /[work]"), Does.Contain("history include '/[work]'"));
        await RunAsync("history exclude /[work]");
        Assert.That(await RunAsync("history"), Does.Contain("excluded: /[work]\n  excluded: /cam"));
        await RunAsync("history include /[work]");
        Assert.That(await RunAsync("history"), Does.Not.Contain("work"));
    }

    [TestCase("exclude /", "history off")]
    [TestCase("exclude /missing", "does not exist")]
    [TestCase("exclude /cam/door", "with a directory above it")]
    [TestCase("include /cam/door", "with a directory above it")]
    [TestCase("include /[work]", "is not excluded")]
    public async Task A_mistake_is_explained(string arguments, string reason)
    {
        await RunAsync($"history {arguments}", code: ExitCode.Failure);
        Assert.That(Errors, Does.Contain(reason));
    }

    [Test]
    public async Task A_restore_says_what_it_skips()
    {
        await RunAsync("snapshot add before");
        await RunAsync("file mkdir /cam/today");
        Assert.That(await RunAsync("restore /cam --at before"), Does.Contain("excluded from the history: 1.").And.Contain("Nothing was"));

        var time = (await AskAsync("POST volumes/files/restore", new { path = "/cam", at = "before" }))["undo"];
        await RunAsync($"restore /cam/clip --at {time}", code: ExitCode.Failure);
        Assert.That(Errors, Does.Contain("from which /cam is excluded"));
    }
}
