using System.Text.Json;

namespace Gateway.Lab.Faults;

/// <summary>The recommended set-up as a whole: joined machines with a coded volume, and a kernel that writes over NFS and SMB.</summary>
[TestFixture, Category("Faults")]
public sealed class CodedClusterTests
{
    private LabMachines _machines = null!;
    private GuestKernel _client = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _machines = new LabMachines();
        await _machines.CreateAsync();
        var user = SmbUser.New(_machines.Directory, "lab");
        await _machines.ShellAsync(1, $"echo {user.Password} | nasgate user add lab --password-stdin");
        await _machines.RunAsync(1, "volume", "set", "files", "--protect", "2+1", "--cold-after", "1s", "--yes");
        _client = await _machines.BootClientAsync("both.sh", variables: new Dictionary<string, string> { ["LAB_CREDENTIALS"] = user.CredentialsFile });
    }

    [OneTimeTearDown]
    public void Stop()
    {
        _client?.Dispose();
        _machines.Dispose();
    }

    [Test]
    public async Task Clients_lose_nothing_when_the_owner_loses_power_and_a_snapshot_is_restored_without_it()
    {
        Assert.That(await _client.MarkedAsync("begun", LabMachines.StepMax), Logs);
        await _machines.RunAsync(1, "snapshot", "add", "before");
        _client.Go("delete");
        await ProgressAsync();
        var owner = await _machines.OwnerAsync();
        await _machines.AwaitAsync(owner, ["volume", "show", "files"], volume => CodedBytes(volume) >= 4_000_000);
        await _machines.SettleAsync(1, 2, 3);

        _machines.PowerOff(owner);
        await ProgressAsync();
        await _machines.RunAsync(await _machines.OwnerAsync(), "restore", "/earlier", "--at", "before");
        _client.Go("stop");
        var report = await _client.ReportAsync(LabMachines.StepMax);
        foreach (var check in (string[])["nfs", "smb", "compare"]) report.AssertPassed(check);

        await _machines.UpAsync(owner);
        await _machines.SettleAsync(1, 2, 3);
        await _machines.AwaitAsync(1, ["verify"], verified => verified.GetProperty("clean").GetBoolean());
    }

    private static long CodedBytes(JsonElement volume) =>
        volume.TryGetProperty("layout", out var layout) ? layout.GetProperty("codedBytes").GetInt64() : 0;

    /// <summary>Waits until each writer has written files of every size.</summary>
    private async Task ProgressAsync()
    {
        var (nfs, smb) = (_client.Count("nfs") + 5, _client.Count("smb") + 5);
        await Poll.UntilAsync(() => HasProgressed() || HasEnded("nfs") || HasEnded("smb"), LabMachines.StepMax);
        Assert.That(HasProgressed(), Logs);

        bool HasProgressed() => _client.Count("nfs") >= nfs && _client.Count("smb") >= smb;

        bool HasEnded(string check) => File.ReadAllText(Path.Combine(_client.Work, "out")).Contains($"check {check} ", StringComparison.Ordinal);
    }

    private string Logs() => string.Concat(Directory.GetFiles(_client.Work, "*.log").Select(File.ReadAllText)) + _machines.Tails;
}
