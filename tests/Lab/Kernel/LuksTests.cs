namespace Gateway.Lab.Kernel;

/// <summary>The data directory on a real LUKS device.</summary>
[TestFixture, Category("Lab")]
public sealed class LuksTests
{
    [Test]
    public async Task The_status_reports_LUKS()
    {
        using var directory = new LabDirectory();
        using var network = new LabNetwork();
        var runtime = Path.GetFullPath("../../..", System.Runtime.InteropServices.RuntimeEnvironment.GetRuntimeDirectory());
        using var guest = await GuestKernel.BootAsync(
            network, directory, "luks.sh", new Dictionary<string, string> { ["LAB_REPOSITORY"] = LabRun.Repository, ["DOTNET_ROOT"] = runtime }, 2048);
        var report = await guest.ReportAsync(TimeSpan.FromMinutes(5));
        report.AssertPassed("format");
        report.AssertPassed("status");
    }
}
