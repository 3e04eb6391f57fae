using Gateway.Replication.Disks;

namespace Gateway.Replication.Tests.Disks;

public sealed class BlockDevicesTests
{
    private string _sysfs = "";

    [OneTimeSetUp]
    public void MakeDevices()
    {
        _sysfs = Directory.CreateTempSubdirectory().FullName;
        Add("sda", "queue/rotational", "1");
        Add("nvme0n1", "queue/rotational", "0");
        Add("vda", "queue/rotational", "1");
        Add("fast", "dm/uuid", "LVM-89ab", "nvme0n1");
        Add("mixed", "size", "", "nvme0n1", "sda");
        Add("sda/sda1", "partition");
        Add("loop0", "loop/backing_file");
        Add("luks", "dm/uuid", "CRYPT-LUKS2-0123-data", "sda/sda1");
        Add("integrity", "dm/uuid", "CRYPT-INTEGRITY-data", "sda");
        Add("lvm", "dm/uuid", "LVM-0123", "luks");
        Add("half", "dm/uuid", "LVM-4567", "luks", "sda/sda1");
        Add("md0", "size", "", "luks", "lvm");
        Add("md0/md0p1", "partition");
        File.WriteAllText($"{_sysfs}/devices/luks/dm/name", "data\n");
        Link("fs/btrfs/one/devices", "luks");
        Link("fs/btrfs/two/devices", "md0");
        Link("fs/btrfs/two/devices", "sda");
    }

    [OneTimeTearDown]
    public void Delete() => Directory.Delete(_sysfs, recursive: true);

    [TestCase("sda1", ExpectedResult = false)]
    [TestCase("luks", ExpectedResult = true)]
    [TestCase("lvm", ExpectedResult = true)]
    [TestCase("md0p1", ExpectedResult = true)]
    [TestCase("half", ExpectedResult = false)]
    [TestCase("integrity", ExpectedResult = false)]
    [TestCase("loop0", ExpectedResult = null)]
    [TestCase("0:31", "zfs tank/data", ExpectedResult = null)]
    [TestCase("0:32", "btrfs /dev/mapper/data", ExpectedResult = true)]
    [TestCase("0:33", "btrfs /dev/md0", ExpectedResult = false)]
    [TestCase("0:34", "btrfs /dev/root", ExpectedResult = null)]
    public bool? Every_way_to_a_disk_must_be_encrypted(string device, string source = "ext4 /dev/any") =>
        DiskEncryption.Covers($"1 0 {device} / /srv rw - {source} rw", "/srv/nasgate", _sysfs);

    [TestCase("nvme0n1", ExpectedResult = true)]
    [TestCase("fast", ExpectedResult = true)]
    [TestCase("md0p1", ExpectedResult = false)]
    [TestCase("mixed", ExpectedResult = false)]
    [TestCase("vda", ExpectedResult = null)]
    [TestCase("0:31", ExpectedResult = null)]
    public bool? A_file_system_is_on_an_ssd_if_all_its_devices_are(string device) => DiskKinds.IsSolid($"1 0 {device} / /srv rw - ext4 /dev/any rw", "/srv/nasgate", _sysfs);

    [Test]
    public void A_kind_can_be_overridden_and_detected_again([Values(DiskKind.Ssd, DiskKind.Hdd, null)] DiskKind? kind)
    {
        var directory = Directory.CreateDirectory($"{_sysfs}/node{kind}").FullName;
        DiskKinds.Override(directory, DiskKind.Ssd);
        DiskKinds.Override(directory, kind);
        Assert.That(DiskKinds.Find(directory), Is.EqualTo(kind ?? DiskKinds.Detect(directory)));
    }

    [Test]
    public void A_disk_that_fails_keeps_its_kind([Values(DiskKind.Ssd, DiskKind.Hdd)] DiskKind kind)
    {
        var directory = Directory.CreateDirectory($"{_sysfs}/failing{kind}").FullName;
        var find = DiskKinds.Watch(directory);
        DiskKinds.Override(directory, kind);
        Assert.That(find(), Is.EqualTo(kind));
        Directory.Delete(directory, recursive: true);
        Assert.That(find(), Is.EqualTo(kind));
    }

    [TestCase("\ufeffSSD\r\n", DiskKind.Ssd)]
    [TestCase("hdd", DiskKind.Hdd)]
    [TestCase("sdd", null)]
    public void An_override_may_be_written_by_hand(string text, DiskKind? kind)
    {
        var directory = Directory.CreateDirectory($"{_sysfs}/{Path.GetRandomFileName()}").FullName;
        File.WriteAllText($"{directory}/disk-kind", text);
        Assert.That(DiskKinds.Find(directory), Is.EqualTo(kind ?? DiskKinds.Detect(directory)));
    }

    [Test]
    public void A_missing_directory_is_unknown_and_is_not_created()
    {
        Assert.That(DiskEncryption.Covers($"{_sysfs}/missing"), Is.Null);
        Assert.That($"{_sysfs}/missing", Does.Not.Exist);
    }

    private void Add(string device, string file = "size", string content = "", params string[] lower)
    {
        var path = $"{_sysfs}/devices/{device}/{file}";
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, content);
        Link("dev/block", device);
        foreach (var one in lower) Link($"devices/{device}/slaves", one);
    }

    private void Link(string from, string device)
    {
        var directory = Directory.CreateDirectory($"{_sysfs}/{from}").FullName;
        Directory.CreateSymbolicLink($"{directory}/{Path.GetFileName(device)}", Path.GetRelativePath(directory, $"{_sysfs}/devices/{device}"));
    }
}
