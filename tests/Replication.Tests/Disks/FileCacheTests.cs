using Gateway.Replication.Disks;
using Gateway.Replication.Nodes;

namespace Gateway.Replication.Tests.Disks;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class FileCacheTests : IDisposable
{
    private readonly LinuxDisk _real = new(Directory.CreateTempSubdirectory("files-").FullName);

    public void Dispose()
    {
        _real.Dispose();
        Directory.Delete(_real.DirectoryPath, recursive: true);
    }

    [TestCase(1024, 128)]
    [TestCase(65_536, 2048)]
    public void A_quarter_of_the_descriptors_is_used_and_at_most_4096(int limit, int files) =>
        Assert.That(FileCache.FilesFor(limit), Is.EqualTo(files));

    [Test]
    public void A_file_stays_open_from_a_write_to_its_flush()
    {
        var (disk, cache) = (new CountingDisk(_real), new FileCache(1));
        foreach (var name in new[] { "a", "b" }) _real.Create(name).Dispose();
        using var written = new CachedFile(cache, () => disk.Open("a"));
        using var other = new CachedFile(cache, () => disk.Open("b"));

        written.Write(0, [7]);
        Assert.That((other.Length, cache.TryCloseOne(), cache.TryCloseOne()), Is.EqualTo((0L, true, false)));
        written.Sync();
        Assert.That((cache.TryCloseOne(), disk.HasClosedUnflushed, written.Length), Is.EqualTo((true, false, 1L)));
    }

    [Test]
    public void Too_many_open_files_are_not_held_against_the_device()
    {
        var failure = new DiskException(LinuxDisk.FaultOf(Libc.TooManyFiles), "Too many open files");
        for (var time = 0; time < 2; time++) DeviceFailures.TryNote(_real, failure, TimeProvider.System);

        Assert.That(_real.List(), Is.Empty);
    }
}
