using Gateway.Protocol.Smb2;
using Gateway.SmbClient;

namespace Gateway.Tests.MacOS;

/// <summary>Requests that MS-SMB2 would refuse, or that would do harm if they were taken literally.</summary>
public sealed class MetadataTests : MacHost
{
    [Test]
    public async Task An_empty_list_locks_nobody_out([Values(0u, DirectoryOption)] uint options)
    {
        Mac.CloseFile(Mac.CreateFile("set", options: options));
        SetList(Mac, "set");
        Mac.CloseFile(Mac.CreateFile("made", options: options, contexts: Bodies.CreateContext("SecD", DescriptorOf())));
        foreach (var name in new[] { "set", "made" })
        {
            Assert.That(TryOpen(Alice, name, access: 3), Is.EqualTo(NtStatus.Success), name);
            Assert.That((await DescribeAsync(name)).HasDescriptor, Is.False, name);
        }

        SetList(Alice, "set");
        Assert.That(TryOpen(Alice, "set"), Is.EqualTo(NtStatus.AccessDenied), "from Windows it is meant");
    }

    /// <summary>smbfs_vnop_removexattr.</summary>
    [TestCase("d:tags"), TestCase("d:tags:$DATA")]
    public async Task An_attribute_of_a_folder_is_removed(string path)
    {
        Mac.CloseFile(Mac.CreateDirectory("d"));
        Mac.WriteAll(path, "red"u8);
        Assert.That(TryOpen(Alice, path, Delete, options: DirectoryOption), Is.EqualTo(NtStatus.NotADirectory));

        var stream = Mac.CreateFile(path, Delete, OpenOnly, DirectoryOption, share: 0);
        Assert.That(Set(Mac, stream, 13, [1]), Is.EqualTo(NtStatus.Success));
        Mac.CloseFile(stream);
        Assert.That((await DescribeAsync("d")).HasStreams, Is.False);
    }

    /// <summary>smb2fs_smb_cmpd_set_info, after a rename from a name with a dot.</summary>
    [Test]
    public async Task Hidden_is_cleared_with_the_lease_key_of_the_folder()
    {
        byte[] Keyed(string name) => Bodies.Create(name, 0x180, OpenOnly, oplock: LeaseLevel, contexts: Bodies.LeaseContext(LeaseKey, 3));

        Mac.CloseFile(Mac.CreateDirectory("d"));
        Mac.CloseFile(Mac.Ask(Smb2Command.Create, Bodies.Create(@"d\name", attributes: 2)).Require(NtStatus.Success).FileId);
        Mac.WriteAll("elsewhere", "x"u8);
        LeaseDirectory("d");

        Assert.That(Mac.Ask(Smb2Command.Create, Keyed("elsewhere")).Status, Is.EqualTo(NtStatus.InvalidParameter));
        Assert.That(Enter(9).Ask(Smb2Command.Create, Keyed(@"d\name")).Status, Is.EqualTo(NtStatus.InvalidParameter), "without AAPL");
        var opened = Mac.Ask(Smb2Command.Create, Keyed(@"d\name")).Require(NtStatus.Success);
        Assert.That(opened.CreateContext("RqLs"), Is.Null);
        Assert.That(Set(Mac, opened.FileId, BasicClass, Basic(0, 0x20)), Is.EqualTo(NtStatus.Success));
        Assert.That((int)(await DescribeAsync("d", "name")).Dos, Is.EqualTo(0x20));
    }
}
