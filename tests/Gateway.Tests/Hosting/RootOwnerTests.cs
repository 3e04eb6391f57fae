using Gateway.Cluster.Records;
using Gateway.Hosting.Serving;
using Gateway.Replication.Store;
using Gateway.Tests.Identity.Users;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Hosting;

/// <summary>The owner of a volume's root directory.</summary>
public sealed class RootOwnerTests
{
    private const uint Starter = 1234;
    private const uint Maker = 1235;

    private ControlDirectory _control = null!;

    [SetUp]
    public void SetUp() => _control = new ControlDirectory();

    [TearDown]
    public void TearDown() => _control.Dispose();

    [Test]
    public async Task It_is_of_who_made_the_volume_or_started_the_gateway()
    {
        await new VolumeRoots(_control.Control, Starter).SetOwnerAsync("more", Maker, default);
        Assert.That(await OwnerAsync("files", new MemoryVolumeStore(), Starter), Is.EqualTo(Starter));
        Assert.That(await OwnerAsync("more", new MemoryVolumeStore(), Starter), Is.EqualTo(Maker));
    }

    [Test]
    public async Task It_stays_as_it_is_whoever_starts_the_gateway_next()
    {
        var store = new MemoryVolumeStore();
        Assert.That(await OwnerAsync("files", store, Starter), Is.EqualTo(Starter));
        await new VolumeRoots(_control.Control, Maker).SetOwnerAsync("files", Maker, default);
        Assert.That(await OwnerAsync("files", store, Maker), Is.EqualTo(Starter));
        Assert.That(store.OpenSnapshots, Is.Zero);
    }

    private async Task<uint> OwnerAsync(string volume, MemoryVolumeStore store, uint starter)
    {
        await using var server = new FileServer(
            LocalGateway.Options(), ControlDirectory.Secret(), _control.Users(), TimeProvider.System, NullLoggerFactory.Instance)
        {
            Roots = new VolumeRoots(_control.Control, starter),
        };
        await server.OpenAsync(volume, store, default);
        var tree = server.Find(volume)!;
        var root = (await tree.Attributes.GetAsync(tree.Root)).Attributes;
        Assert.That((root.Gid, root.Mode), Is.EqualTo((100u, 0x5FDu)));
        return root.Uid;
    }
}
