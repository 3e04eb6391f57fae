using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Disks;
using Gateway.Cluster.Recovery;

namespace Gateway.Tests.Cluster.Machines.Disks;

public sealed class DiskLinksTests
{
    private string _root = "";

    private string Data => Path.Combine(_root, "data");

    private string Disk => Path.Combine(_root, "disk");

    private MachineNode Node => new("node12", 11) { Disk = Disk };

    [SetUp]
    public void Create()
    {
        _root = Directory.CreateTempSubdirectory("disks-").FullName;
        Directory.CreateDirectory(Data);
        Directory.CreateDirectory(Disk);
    }

    [TearDown]
    public void Delete() => Directory.Delete(_root, recursive: true);

    [Test]
    public void A_disk_that_is_missing_stays_listed_and_keeps_its_slot()
    {
        var links = new DiskLinks(Data);
        var first = new MachineNode("node1", 0) { Disk = Disk };
        links.Create(first);
        links.Create(first);
        Directory.Delete(Disk, recursive: true);

        Assert.That(links.List(), Is.EqualTo(new[] { first }));
        Assert.That(links.FindFree([])?.Slot, Is.EqualTo(1));
        Assert.That(links.Delete(first), Is.False);
        Assert.That(links.List(), Is.Empty);
    }

    [Test]
    public void A_link_that_the_user_has_made_is_no_added_disk()
    {
        Directory.CreateSymbolicLink(Path.Combine(Data, "node2"), Disk);
        Assert.That(new DiskLinks(Data).List(), Is.Empty);
    }

    [TestCase("disk", "begins with /")]
    [TestCase("", "begins with /")]
    [TestCase("/a\0b", "begins with /")]
    [TestCase("{0}/none", "mount the disk first")]
    [TestCase("{0}/disk/", "on the same file system as")]
    public void An_unfit_directory_is_refused_and_left_empty(string path, string refusal)
    {
        var error = Assert.Throws<OperationException>(() => new DiskChoice(Data).Choose(path.Replace("{0}", _root, StringComparison.Ordinal), []));
        Assert.That(error.Message, Does.Contain(refusal));
        Assert.That(Directory.GetFileSystemEntries(Disk), Is.Empty);
    }

    [Test]
    public void A_recovery_links_the_disks_only_if_it_is_carried_out([Values] bool isKept)
    {
        Directory.CreateDirectory(DiskLinks.TargetOf(Node));
        using (var found = new FoundDisks(Data))
        {
            found.Link([Disk]);
            if (isKept) found.Keep();
        }

        Assert.That(new DiskLinks(Data).List(), Has.Count.EqualTo(isKept ? 1 : 0));
        Assert.That(DiskLinks.FindOn(Disk), Is.EqualTo(new[] { Node }));
    }
}
