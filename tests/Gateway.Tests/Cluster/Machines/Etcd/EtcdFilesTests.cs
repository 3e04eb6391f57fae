using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Etcd;

namespace Gateway.Tests.Cluster.Machines.Etcd;

public sealed class EtcdFilesTests
{
    private string _data = "";
    private EtcdFiles _files = null!;

    [SetUp]
    public void Create() => _files = new EtcdFiles(new MachineDirectory(_data = Directory.CreateTempSubdirectory("etcd-files-").FullName));

    [TearDown]
    public void Delete() => Directory.Delete(_data, recursive: true);

    // More than nine, because the names do not sort like their numbers.
    [Test]
    public void The_three_newest_replaced_members_are_kept()
    {
        for (var member = 1; member <= 11; member++) SetAside("member/wal/0.wal", $"{member}");
        Assert.That(_files.ListAside().Select(aside => File.ReadAllText($"{aside}/member/wal/0.wal")), Is.EqualTo(new[] { "11", "10", "9" }));
    }

    [TestCase("member/wal/0.wal", "content", 1)]
    [TestCase("member/snap/db", "damaged", 1)]
    [TestCase("member/snap/db", "", 0)]
    [TestCase("member/wal.tmp/0.wal", "content", 0)]
    public void Only_a_directory_that_was_never_in_use_is_deleted(string file, string content, int kept)
    {
        SetAside(file, content);
        Assert.That((Directory.Exists(_files.Data), _files.ListAside().Count), Is.EqualTo((false, kept)));
    }

    private void SetAside(string file, string content)
    {
        var path = Path.Combine(_files.Data, file);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, content);
        _files.SetAside();
    }
}
