using System.Text.RegularExpressions;

namespace Gateway.Lab.Kernel;

/// <summary>The mount lines that the README and the program itself tell people work, from another machine.</summary>
[TestFixture, Category("Promise")]
public sealed class ReadmeTests
{
    private const string Mount = "/mnt/told";

    private LabDirectory _directory = null!;
    private LabNetwork _network = null!;
    private Nasgate _nasgate = null!;
    private HostProcess _gateway = null!;
    private LockingGuest _guest = null!;
    private string _password = "";

    [OneTimeSetUp]
    public async Task BootAsync()
    {
        _directory = new LabDirectory();
        _network = new LabNetwork();
        _nasgate = new Nasgate(_network, _directory);
        _gateway = await _nasgate.UpAsync(_directory["data"]);
        _password = (await File.ReadAllTextAsync(Path.Join(_directory["data"], "first-password"))).Trim();
        _guest = await LockingGuest.BootAsync(_network, _directory, await _nasgate.AddUserAsync("lab"));
        await _guest.RunAsync($"mkdir {Mount}; export PASSWD={_password}");
    }

    [OneTimeTearDown]
    public void Stop()
    {
        _guest.Dispose();
        _gateway.Dispose();
        _network.Dispose();
        _directory.Dispose();
    }

    [Test]
    public async Task TheMountLinesOfTheReadmeWork()
    {
        var lines = MountLines(await File.ReadAllLinesAsync(Path.Combine(LabRun.Repository, "README.md")));
        Assert.That(lines, Has.Count.GreaterThanOrEqualTo(2));
        await MountEachAsync(lines);
    }

    [Test]
    public async Task TheMountLinesThatAreToldAtTheStartWork()
    {
        var lines = MountLines(_gateway.Lines);
        Assert.That(lines, Has.Count.EqualTo(2), _gateway.Tail);
        await MountEachAsync(lines);
    }

    [Test]
    public async Task TheFirstUserOfADesktopWritesAtOnce() => await WriteAsAsync(1000, "files");

    [Test]
    public async Task WhoMakesAVolumeWritesAtOnce()
    {
        var (code, output) = await _nasgate.RunAsync("volume", "create", "made", "--owner", "1234", "--data", _directory["data"]);
        Assert.That(code, Is.Zero, output);
        await WriteAsAsync(1234, "made");
        Assert.That(
            await _guest.RunAsync($"mount -t nfs -o vers=3 {LabNetwork.HostAddress}:/made {Mount}; {As(1235)} touch {Mount}/other; umount {Mount}"),
            Does.Contain("Permission denied"));
    }

    private static string As(int uid) => $"setpriv --reuid {uid} --regid {uid} --clear-groups";

    // A user of a desktop has a group of the same number, and no other that the volume knows.
    private async Task WriteAsAsync(int uid, string volume) => Assert.That(
        await _guest.RunAsync(
            $"mount {LabNetwork.HostAddress}:/{volume} {Mount} && {As(uid)} mkdir {Mount}/mine && {As(uid)} touch {Mount}/mine/file"
            + $" && stat -c %u {Mount}/mine/file; umount {Mount}"),
        Is.EqualTo($"{uid}\n"));

    private static List<string> MountLines(IEnumerable<string> lines) =>
        [.. lines.Where(line => Regex.IsMatch(line, @"^ +mount -t (nfs|cifs) .* /mnt$")).Select(line => line.Trim())];

    private async Task MountEachAsync(IEnumerable<string> lines)
    {
        foreach (var line in lines)
        {
            var told = Regex.Replace(line.Replace("127.0.0.1", LabNetwork.HostAddress, StringComparison.Ordinal), "/mnt$", Mount);
            Assert.That(
                await _guest.RunAsync($"{told} && echo content > {Mount}/told && cat {Mount}/told && rm {Mount}/told && umount {Mount}"),
                Is.EqualTo("content\n"),
                told);
        }
    }
}
