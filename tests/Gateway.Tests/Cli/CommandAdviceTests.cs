namespace Gateway.Tests.Cli;

/// <summary>Commands say what to do next, and the commands that they print work.</summary>
public sealed class CommandAdviceTests : CommandFixture
{
    [TestCase("export set /fiels --client 10.77.0.2", 2, "did you mean /files?")]
    [TestCase("share set fiels --options ro", 2, "did you mean files?")]
    [TestCase("export set docs", 1, "nasgate: The export path 'docs' must begin")]
    [TestCase("user show nsa", 1, "did you mean 'nas'?")]
    [TestCase("user disable nsa", 1, "did you mean 'nas'?")]
    [TestCase("volume show fiels", 1, "did you mean 'files'?")]
    [TestCase("snapshot list --volume fiels", 1, "did you mean 'files'?")]
    [TestCase("user set nas --gid users", 2, "for the default group, specify its number, 100")]
    public async Task A_refusal_has_advice(string line, int code, string advice)
    {
        await RunAsync(line, code: code);
        Assert.That(Errors, Does.Contain(advice));
    }

    [Test]
    public async Task The_default_group_is_called_so([Values("group show 100", "group list", "user set nas")] string line) =>
        Assert.That(await RunAsync(line), Does.Contain("(default group)"));

    [TestCase("10.0.0.1,no_root_squash", "trusted (no_root_squash)")]
    [TestCase("10.0.0.1,root_squash", "not trusted")]
    [TestCase("10.0.0.1 --client 10.0.0.2,all_squash", "trusted on 10.0.0.1")]
    public async Task The_list_of_exports_shows_whether_root_is_trusted(string clients, string root)
    {
        await RunAsync($"export set /backup --directory backup --client {clients}");
        Assert.That((await RunAsync("export list")).Split('\n').Single(line => line.Contains("/backup")), Does.Contain(root));
    }

    [Test]
    public async Task Help_accepts_the_common_options([Values("help", "user help", "help user")] string line) =>
        Assert.That(await RunAsync(line), Does.Contain("Usage:"));

    [Test]
    public async Task The_undo_of_a_restore_can_be_pasted()
    {
        await RunAsync("history on");
        await RunAsync("snapshot add empty");
        await RunAsync("file mkdir /later");
        await RunAsync("restore /later --at 10m", code: 1);
        Assert.That(Errors, Does.Contain("specify a later time, or a snapshot"));

        await PasteAsync(await RunAsync("restore / --at empty"));
        Assert.That(await RunAsync("file list /"), Does.Contain("later/"));
    }

    [Test]
    public async Task A_volume_without_exports_and_shares_says_how_to_add_them()
    {
        await RunAsync("export set /files --client 10.77.0.2");
        await RunAsync("share set files --options encrypt");
        var added = await RunAsync("volume add more");
        Assert.That(added, Does.Contain("has no NFS export").And.Contain("has no SMB share"));
        Assert.That(await RunAsync("volume mounts more"), Is.Empty);
        Assert.That(Errors, Does.Contain("export add /more --volume more").And.Contain("share add more --volume more"));

        await PasteAsync(added);
        await RunAsync("volume mounts more");
        Assert.That(Errors, Does.Contain("has no NFS export").And.Not.Contain("has no SMB share"));
    }

    // Runs the last command of the output, and adds no options.
    private Task<string> PasteAsync(string output) => RunAsync(output.Split(": nasgate ")[^1], _ => null);
}
