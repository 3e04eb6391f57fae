namespace Gateway.Repository.Tests;

public sealed partial class LayeringTests
{
    private static readonly FolderOrder FileSystemOrder = new(
        "gateway/FileSystem", "Gateway.FileSystem",
        FolderOrder.Root, "Security", "Tables", "Access", "Audit", "Authors", "Buffers", "Notices", "Locks", "Quotas", "Changes", "Data", "Names",
        "Watches", "Services", "Opens", "History", "Jobs", "Restores", "Grants", "Claims", "Trees");

    [Test]
    public void FileSystemFolderUsesOnlyThoseBeforeIt()
    {
        Assert.That(FileSystemOrder.FindFolders(), Is.EquivalentTo(FileSystemOrder.Folders));
        Assert.That(FileSystemOrder.FindViolations(), Is.Empty);
    }
}
