namespace Gateway.Lab.Kernel;

/// <summary>What people do with a share, by the Linux kernel's own client, with locks.</summary>
[TestFixture, Category("Lab")]
public sealed class KernelClientTests
{
    private const int FileCount = 100_000;

    /// <summary>Several answers to READDIR.</summary>
    private const int RemovedCount = 10_000;

    private static readonly TimeSpan ScriptMax = TimeSpan.FromMinutes(18);

    private GuestReport _report = null!;
    private IReadOnlyList<string>? _faults;

    [OneTimeSetUp]
    public async Task RunTheScript()
    {
        using var directory = new LabDirectory();
        using var network = new LabNetwork();
        var nasgate = new Nasgate(network, directory);
        using var gateway = await nasgate.UpAsync(directory["data"], "--portmap");
        using (var share = network.Mount(1))
        {
            ManyFiles.Create(share, "many", FileCount);
            ManyFiles.Create(share, "some", RemovedCount);
        }

        using var capture = LabRun.UsesNfs4 ? await LabCapture.StartAsync(network, directory) : null;
        using var guest = await GuestKernel.BootAsync(
            network, directory, "kernel.sh", new Dictionary<string, string> { ["LAB_FILES"] = $"{FileCount}" });
        _report = await guest.ReportAsync(ScriptMax);
        TestContext.Out.WriteLine(_report.Output);
        if (capture is not null) _faults = await capture.FindFaultsAsync();
    }

    [Test, Category("Nfs4")]
    public void No_packet_is_malformed()
    {
        Assume.That(LabRun.UsesNfs4);
        Assert.That(_faults, Is.Empty);
    }

    [TestCase("showmount")]
    [TestCase("bare-mount")]
    [TestCase("copy-tree")]
    [TestCase("build-program")]
    [TestCase("git-history")]
    [TestCase("fio-verify")]
    [TestCase("create-files")]
    [TestCase("many-files")]
    [TestCase("sqlite-two-processes")]
    [TestCase("sparse-file")]
    [TestCase("rename-over-open")]
    [TestCase("names-and-links")]
    [TestCase("remount-compare")]
    public void Check(string name) => _report.AssertPassed(name);
}
