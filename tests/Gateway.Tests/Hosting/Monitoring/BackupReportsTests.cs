using Gateway.Cluster.Backups;
using Gateway.Cluster.Reports;
using Gateway.Hosting.Monitoring;

namespace Gateway.Tests.Hosting.Monitoring;

public sealed class BackupReportsTests
{
    private static readonly DateTimeOffset Now = new(2026, 12, 18, 12, 0, 0, TimeSpan.Zero);

    [TestCase("s3://bucket/office", 1000, 59, ExpectedResult = false)]
    [TestCase("s3://bucket/office", 1000, 61, ExpectedResult = true)]
    [TestCase("s3://bucket/office", 59, null, ExpectedResult = false)]
    [TestCase("s3://bucket/office", 61, null, ExpectedResult = true)]
    [TestCase("/mnt/usb", 1000, 61, ExpectedResult = false)]
    public bool A_volume_is_late_by_its_complete_state_or_else_by_the_adding(string location, int addedMinutesAgo, int? completeMinutesAgo)
    {
        var backup = new BackupEntry("office", Guid.Empty, new BackupPlace(location), Now.AddMinutes(-addedMinutesAgo));
        var progress = new BackupProgress { Volume = "files", CompleteAt = Now - completeMinutesAgo * TimeSpan.FromMinutes(1) };
        return BackupReports.Describe(backup, [progress], ["files"], Now).Volumes.Single().IsLate;
    }

    [Test]
    public void One_gateway_does_not_call_a_backup_complete_if_another_serves_a_volume()
    {
        var backup = new BackupEntry("usb", Guid.Empty, new BackupPlace("/mnt/usb"), Now);
        var report = BackupReports.Describe(backup, [new BackupProgress { Volume = "files", CompleteAt = Now }], ["files", "more"], Now);
        Assert.That((report.CompleteAt, report.UnknownVolumes.Single()), Is.EqualTo(((DateTimeOffset?)null, "more")));
    }
}
