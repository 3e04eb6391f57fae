using Gateway.Administration.Operations.Machines;
using Gateway.Cli.Deployment;

namespace Gateway.Tests.Cli.Deployment;

/// <summary>Disks are given by their kinds, each larger than the one before. The last one comes or goes.</summary>
public sealed class DiskAdviceTests
{
    [TestCase("ssd hdd", true)]
    [TestCase("ssd failed", true)]
    [TestCase("ssd failed hdd", true)]
    [TestCase("ssd hdd hdd", false)]
    [TestCase("ssd ssd", false)]
    [TestCase("unknown hdd", false)]
    public void The_removal_of_the_last_spinning_disk_is_explained(string kinds, bool isExplained) => Assert.That(
        DiskAdvice.DescribeRemoval(DisksOf(kinds), DisksOf(kinds)[^1]), isExplained ? Does.Contain("large files go to the SSD") : Is.Empty);

    [TestCase("ssd hdd", " Until another")]
    [TestCase("ssd failed", " If it is a spinning disk")]
    public void A_disk_of_unknown_kind_is_not_said_to_spin(string kinds, string beginning) =>
        Assert.That(DiskAdvice.DescribeRemoval(DisksOf(kinds), DisksOf(kinds)[^1]), Does.StartWith(beginning));

    [TestCase("ssd hdd", ExpectedResult = "Small files go to /0 (SSD), and large files to /1 (spinning).")]
    [TestCase("hdd ssd", ExpectedResult = "The SSD is larger than the spinning disk. If a kind is wrong: disk set /1 --kind KIND")]
    [TestCase("unknown hdd", ExpectedResult = "The kind of /0 is unknown. To set it: disk set /0 --kind KIND")]
    [TestCase("hdd hdd", ExpectedResult = null)]
    public string? A_new_disk_is_told_its_job(string kinds) => DiskAdvice.DescribeKinds(DisksOf(kinds), DisksOf(kinds)[^1], words => words).LastOrDefault();

    private static List<DiskReport> DisksOf(string kinds) =>
    [
        .. kinds.Split(' ').Select((kind, at) => new DiskReport(
            $"/{at}", at > 0, kind == "failed" ? kind : "up", [$"n{at}"], 7000, 1L << (30 + at), 0, null, kind is "ssd" or "hdd" ? kind : null)),
    ];
}
