using System.Text.RegularExpressions;

namespace Gateway.Lab.Guides;

/// <summary>Nobody opens the default export to the network by following a hint, or on a terminal without a question.</summary>
[TestFixture, Category("Lab")]
public sealed class FirstStepsTests
{
    private const string Question = "Continue?";
    private const string QuestionOfSetting = $"{Question} [y/N]";
    private const string QuestionOfUp = $"{Question} [y/n; Enter is no, but 30 seconds without an answer are yes]";
    private const string Listen = "nasgate up --listen 0.0.0.0";
    private const string WriteAsRoot = "nfs-cp /etc/passwd nfs://10.0.0.1/files/$RANDOM$RANDOM";

    private GuideSite _site = null!;
    private GuideComputer _server = null!;
    private GuideComputer _other = null!;

    [SetUp]
    public async Task CreateAsync()
    {
        _site = new GuideSite();
        (_server, _other) = (await _site.AddServerAsync(1), await _site.AddServerAsync(2));
    }

    [TearDown]
    public void Remove() => _site.Dispose();

    [Test]
    public async Task ARestoreAsksBeforeItOpensAFolder()
    {
        const string Restore = "nasgate restore /hr --at open";
        await _server.StartAsync("nasgate up", "nasgate: ready");
        await _server.RunAsync("nasgate file mkdir /hr; nasgate snapshot add open; nasgate permission set /hr --write nas --replace");

        Assert.That(await _server.FailAsync(OnTerminal(Restore, "n")), Does.Contain("More access for").And.Contain(Question));
        Assert.That(await _server.FailAsync(OnTerminal($"{Restore} --to /copy", "n")), Does.Contain("More access than now"));
        Assert.That(await _server.FailAsync(OnTerminal("nasgate restore /rh --at open --to /copy", "n")), Does.Contain("/rh").And.Not.Contain(Question));
        Assert.That(await _server.RunAsync("nasgate permission show /hr"), Does.Not.Contain("everyone"));
        await _server.RunAsync(OnTerminal(Restore, "y"));
        Assert.That(await _server.RunAsync("nasgate permission show /hr"), Does.Contain("everyone"));
        Assert.That(await _server.RunAsync(OnTerminal(Restore, "n")), Does.Not.Contain(Question));
    }

    [Test]
    public async Task TheHintOfUpAdmitsNoComputerAndANamedOneIsNotRoot()
    {
        await _server.StartAsync("nasgate up", "Open the console");
        var hint = Regex.Match(await OutputAsync(), "(?<=: )\\S+ setting set network .*").Value;
        Assert.That(await _server.RunAsync(OnTerminal(hint, "n")), Does.Not.Contain(Question));
        Assert.That(await _other.FailAsync(WriteAsRoot), Does.Contain("MNT3ERR_ACCES"));

        await _server.RunAsync("nasgate setting set network on --nfs 10.0.0.2");
        Assert.That(await _other.FailAsync(WriteAsRoot), Does.Contain("NFS3ERR_ACCES"));
        await _other.RunAsync(WriteAsRoot + "?uid=1000");
    }

    [Test]
    public async Task TheNetworkStaysClosedAfterANoOrAWrongListOfClients()
    {
        await _server.StartAsync("nasgate up", "nasgate: ready");
        Assert.That(await _server.FailAsync(OnTerminal("nasgate setting network on", "")), Does.Contain(QuestionOfSetting).And.Contain("--nfs"));
        foreach (var clients in new[] { "", "''", "--yes", "laptop", "10.0.0.2,", "10.0.0.2,no_root_squash" })
            await _server.FailAsync($"nasgate setting set network on --nfs {clients}");

        Assert.That(await _server.RunAsync("nasgate setting show network"), Does.StartWith("network is off"));
    }

    [Test]
    public async Task TheReleasedCommandOpensTheExportInAScriptAndAfterAYes()
    {
        const string Command = "nasgate setting network on";
        await _server.StartAsync("nasgate up", "nasgate: ready");
        foreach (var way in new[] { Command, OnTerminal(Command, "y"), OnTerminal(Command + " --yes", "n") })
        {
            Assert.That(await _server.RunAsync(way), Does.Contain("can act as root"));
            await _other.RunAsync(WriteAsRoot);
            await _server.RunAsync("nasgate setting network off");
        }
    }

    [Test]
    public async Task UpAsksUntilTheClientsAreChosen()
    {
        Assert.That(await _server.FailAsync(OnTerminal(Listen, "n")), Does.Contain(QuestionOfUp).And.Contain("nothing was started"));
        Assert.That(_server.DataDirectory, Does.Not.Exist);

        await _server.StartAsync(OnTerminal($"echo $$ > /run/up; exec {Listen}", "y"), "Over NFS, .* can act as root");
        await _server.RunAsync("nasgate setting set nfs off; kill $(cat /run/up); tail --pid $(cat /run/up) -f /dev/null; rm $LAB_WORK/started.log");

        await _server.StartAsync(OnTerminal(Listen, "n"), ".*nasgate: ready");
        Assert.That(await OutputAsync(), Does.Not.Contain(Question));
    }

    [Test]
    public async Task AnExportThatWasChangedAndIsStillOpenIsAskedAbout()
    {
        await _server.StartAsync("bash -c 'echo $$ > /run/up; exec nasgate up'", "nasgate: ready");
        await _server.RunAsync("nasgate setting set nfs 10.0.0.0/8");
        Assert.That(await _server.FailAsync(OnTerminal("nasgate setting network on", "")), Does.Contain(QuestionOfSetting).And.Contain("10.0.0.0/8"));

        await _server.RunAsync("kill $(cat /run/up); tail --pid $(cat /run/up) -f /dev/null");
        Assert.That(await _server.FailAsync(OnTerminal(Listen, "")), Does.Contain(QuestionOfUp).And.Contain("nothing was started"));
    }

    [Test]
    public async Task ANoAboutAnotherExportLeavesTheClientsAsTheyWere()
    {
        await _server.StartAsync("nasgate up", "nasgate: ready");
        await _server.RunAsync("nasgate file mkdir /media; nasgate export add /media --directory media --client 10.0.0.0/8");
        var before = await _server.RunAsync("nasgate export list");

        Assert.That(await _server.FailAsync(OnTerminal("nasgate setting set network on --nfs 10.0.0.2", "n")), Does.Contain("/media"));

        Assert.That(await _server.RunAsync("nasgate export list"), Is.EqualTo(before));
    }

    [TestCase(Listen, true, TestName = "UpStartsOnATerminalThatNobodyWatches")]
    [TestCase($"set -m; {Listen} & wait", false, TestName = "UpStartsAsABackgroundJob")]
    public async Task UpStartsWithoutAnAnswer(string command, bool asks)
    {
        await _server.StartAsync($"mkfifo /run/keys; {Terminal(command)} <> /run/keys", ".*nasgate: ready");
        Assert.That(await OutputAsync(), asks ? Does.Contain(QuestionOfUp) : Does.Not.Contain(Question));
        await _other.RunAsync(WriteAsRoot);
    }

    private static string Terminal(string command) => $"SHELL=/bin/bash TERM=dumb script -qefc '{command}' /dev/null";

    private static string OnTerminal(string command, string answer) => $"{Terminal(command)} <<< '{answer}'";

    private Task<string> OutputAsync() => _server.RunAsync("cat $LAB_WORK/started.log");
}
