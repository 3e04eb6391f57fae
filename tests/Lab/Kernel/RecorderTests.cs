using System.Globalization;

namespace Gateway.Lab.Kernel;

/// <summary>A Linux client that deletes its oldest clips until <c>df</c> shows enough space, as video recorders do.</summary>
[TestFixture, Category("Lab")]
public sealed class RecorderTests
{
    private const string NfsMount = "/mnt/nas";

    private const string Functions =
        """
        free_mib() { df -m --output=avail . | tail -1; }
        is_over() { df -k --output=used,size . | awk -v percent=$1 'NR == 2 { exit !($1 * 100 > $2 * percent) }'; }
        record() { dd if=/dev/zero of=$1 bs=1M count=${2:-20} conv=fsync status=none; }
        fill() { until is_over $1; do record clip$(date +%s%N) || return; done; }
        prune() { n=0; for clip in clip*; do is_over $1 || break; rm $clip; n=$((n + 1)); done; echo $n; }
        gain() { before=$(free_mib); "$@"; echo $(($(free_mib) - before)); }
        """;

    private LabDirectory _directory = null!;
    private LabNetwork _network = null!;
    private Nasgate _nasgate = null!;
    private HostProcess _gateway = null!;
    private LockingGuest _guest = null!;

    [SetUp]
    public async Task BootAsync()
    {
        (_directory, _network) = (new LabDirectory(), new LabNetwork());
        _nasgate = new Nasgate(_network, _directory);
        _gateway = await _nasgate.UpAsync(Path.Combine(_directory.MountSmall("disk", 4096), "data"), "--portmap", "--smb-port", "445");
        _guest = await LockingGuest.BootAsync(_network, _directory, await _nasgate.AddUserAsync("camera"));
    }

    [TearDown]
    public void Stop()
    {
        _guest.Dispose();
        _gateway.Dispose();
        _network.Dispose();
        _directory.Dispose();
    }

    [Test]
    public async Task A_recorder_deletes_only_what_it_must([Values("on", "off")] string history, [Values(NfsMount, LockingGuest.SmbMount)] string mount)
    {
        await _nasgate.RequireAsync("history", history);
        await FillAsync(mount, 80);

        // Five percent of the volume are three clips, and the last one has gone beyond the mark.
        var deleted = await NumberAsync(mount, "prune 75");
        TestContext.Progress.WriteLine($"measured: {deleted} clips deleted on {mount} with the history {history}");
        Assert.That(deleted, Is.InRange(3, 5));

        await FillAsync(mount, 95);
        Assert.That(await RunAsync(mount, "prune 70 > /dev/null; record long $(($(free_mib) * 3 / 4))"), Is.Empty, "What is shown fits.");

        // The history protects what was replaced.
        var gain = history == "on" ? Is.InRange(-48, 8) : Is.InRange(12, 28);
        Assert.That(await NumberAsync(mount, "sleep 2; set -- clip*; gain truncate -s 0 $1; rm $1"), gain);
        Assert.That(await NumberAsync(mount, "set -- clip*; gain mv $1 $2"), gain);
    }

    [Test]
    public async Task A_recorder_that_overwrites_its_clips_leaves_the_history_of_others_alone()
    {
        await _nasgate.ShellAsync(
            """
            nasgate file mkdir /cam
            nasgate permission set /cam --write everyone
            nasgate history exclude /cam
            nasgate quota set directory /cam --hard 300M
            echo signed | nasgate file put /contract.txt
            """);
        await RecordAsync($"{NfsMount}/cam", clips: 20);
        await _nasgate.RequireAsync("file", "remove", "/contract.txt");
        foreach (var mount in new[] { NfsMount, LockingGuest.SmbMount })
        {
            await RecordAsync($"{mount}/cam", clips: 35);
            Assert.That(await RunAsync($"{mount}/cam", "rm clip*; ls .snapshots/deleted"), Is.Empty);
        }

        Assert.That(await _nasgate.RequireAsync("history"), Does.Contain("; 0 B used only by history"));
        await _nasgate.RequireAsync("verify");
        Assert.That(await _nasgate.RequireAsync("deleted", "/"), Does.Contain("contract.txt"));

        await RecordAsync(NfsMount, clips: 70);
        Assert.That(await _nasgate.RequireAsync("history"), Does.Not.Contain("shorter").And.Not.Contain("no space"));
        Assert.That(await RunAsync(NfsMount, "cat .snapshots/deleted/contract.txt"), Does.StartWith("signed"));
    }

    [TestCase(NfsMount, "cat report > report.locked; rm report")]
    [TestCase(NfsMount, "{ cat > report.locked; rm report; } < report")]
    [TestCase(LockingGuest.SmbMount, "dd if=report of=x7f3 bs=1M status=none; rm report")]
    [TestCase(LockingGuest.SmbMount, "dd of=x7f3 bs=1M status=none <> report; rm report")]
    public async Task A_file_that_was_copied_from_the_cache_of_the_client_is_no_clip(string mount, string copyAndDelete)
    {
        // What was just written may count twice, so the last pause lets a freed original show.
        var gain = await NumberAsync(mount, $"gain eval 'record report 8; sleep 2; {copyAndDelete}; sleep 4'");
        Assert.That(gain, Is.LessThanOrEqualTo(-16), "The history must hold the original beside its copy.");
    }

    private async Task RecordAsync(string directory, int clips)
    {
        for (var clip = 0; clip < clips; clip++) Assert.That(await RunAsync(directory, $"record clip{clip % 5}"), Is.Empty);
    }

    // What is written while the nodes report counts twice until their next report. So the files themselves must reach the mark.
    private async Task FillAsync(string mount, int percent)
    {
        const string excess = "echo $(($(df -m --output=used . | tail -1) - 20 * $(ls | grep -c clip)))";
        for (var mark = percent % 20; mark <= percent; mark += 20) Assert.That(await RunAsync(mount, $"fill {mark}"), Is.Empty);
        var last = 0;
        await Poll.UntilAsync(async () => Math.Abs(last = await NumberAsync(mount, $"fill {percent}; {excess}")) < 8, Nasgate.StartMax);
        var history = await _nasgate.RequireAsync("history");
        Assert.That(last, Is.InRange(-7, 7), $"MiB that df shows as used beyond the clips. The history: {history}");
    }

    private Task<string> RunAsync(string directory, string command) =>
        _guest.RunAsync($"({Functions.ReplaceLineEndings("; ")}; umask 0; cd {directory} && {{ {command}; }}) 2>&1");

    private async Task<int> NumberAsync(string directory, string command) =>
        int.Parse(await RunAsync(directory, command), CultureInfo.InvariantCulture);
}
