namespace Gateway.Repository.Tests;

public sealed partial class LayeringTests
{
    /// <summary>The files in a directory itself have no place in these orders: they are shared by its folders, or compose them.</summary>
    [TestCase("", "FileSystem Network Identity Telemetry Nfs Smb Settings Cluster Hosting Administration Kubernetes Cli")]
    [TestCase("/Network", "Sockets Addresses Discovery")]
    [TestCase("/Identity", "Kerberos Users")]
    [TestCase("/Telemetry", "Audit Metrics")]
    [TestCase("/Cluster", "Records Drills Reports Machines Alerts Domain Extraction Recovery Backups")]
    [TestCase("/Hosting", "Logging Nodes Serving Volumes Monitoring Following")]
    [TestCase("/Administration", "Importing Operations Api")]
    [TestCase("/Administration/Operations", "Accounts Addresses Machines Volumes History Quotas Grants Sharing Claims Backups Monitoring")]
    [TestCase("/Kubernetes", "Services Csi")]
    public void GatewayFolderUsesOnlyThoseBeforeIt(string below, string folders)
    {
        var order = new FolderOrder($"gateway{below}", $"Gateway{below.Replace('/', '.')}", folders.Split(' '));

        Assert.That(order.FindFolders().Except([FolderOrder.Root]), Is.EquivalentTo(order.Folders));
        Assert.That(order.FindViolations(), Is.Empty);
    }

    [Test]
    public void ProcessesUseNoCommands()
    {
        var others = new FolderOrder("gateway/Cli", "Gateway.Cli").FindFolders().Except(["Processes"]);
        var violations = others.SelectMany(other => new FolderOrder("gateway/Cli", "Gateway.Cli", "Processes", other).FindViolations());

        Assert.That(violations, Is.Empty);
    }
}
