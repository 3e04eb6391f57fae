using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Disks;
using Gateway.Tests.Cli;

namespace Gateway.Tests.Administration.Api;

public sealed class DiskRemovalTests : CommandFixture
{
    private MachineNode Node => new("node2", 1) { Disk = Path.Combine(Options.Process.DataDirectory, "disk") };

    [Test]
    public async Task A_disk_that_a_volume_uses_is_not_deleted()
    {
        await RunAsync("node add node2 --wait");
        using var response = await SendAsync("DELETE disks/node2");
        Assert.That((int)response.StatusCode, Is.EqualTo(409));
        Assert.That(await response.Content.ReadAsStringAsync(), Does.Contain("volume files uses node2"));
        Assert.That(Directory.GetFiles(DiskLinks.TargetOf(Node), "journal-*", SearchOption.AllDirectories), Is.Not.Empty);
    }

    protected override void Prepare() => new DiskLinks(Options.Process.DataDirectory).Create(Node);
}
