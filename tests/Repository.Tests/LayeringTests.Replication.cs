namespace Gateway.Repository.Tests;

public sealed partial class LayeringTests
{
    private static readonly FolderOrder ReplicationOrder = new(
        "replication", "Gateway.Replication",
        "Timers", FolderOrder.Root, "Checksums", "Coding", "Disks", "Slices", "Rows", "Trays", "Journal", "Quorum", "Wire", "Links", "Nodes",
        "Store", "Control", "Backups", "Offline", "Salvage", "Owner", "Standby");

    /// <summary>The files in <c>Owner</c> itself have no place in it: they are both the options of these parts and their composition.</summary>
    private static readonly FolderOrder OwnerOrder = new(
        "replication/Owner", "Gateway.Replication.Owner", "Peers", "Epochs", "Replicas", "Recovery", "Upkeep", "Members", "Spreading");

    [Test]
    public void ReplicationFolderUsesOnlyThoseBeforeIt()
    {
        Assert.That(ReplicationOrder.FindFolders(), Is.EquivalentTo(ReplicationOrder.Folders));
        Assert.That(ReplicationOrder.FindViolations(), Is.Empty);
    }

    [Test]
    public void OwnerFolderUsesOnlyThoseBeforeIt()
    {
        Assert.That(OwnerOrder.FindFolders().Except([FolderOrder.Root]), Is.EquivalentTo(OwnerOrder.Folders));
        Assert.That(OwnerOrder.FindViolations(), Is.Empty);
    }
}
