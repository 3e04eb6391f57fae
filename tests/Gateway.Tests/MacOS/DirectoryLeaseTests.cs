using System.Buffers;
using Gateway.FileSystem;
using Gateway.Protocol.Smb2;
using Gateway.SmbClient;

namespace Gateway.Tests.MacOS;

/// <summary>While it has a lease, a Mac answers lookups from its listing (smb_dir_cache_check).</summary>
public sealed class DirectoryLeaseTests : MacHost
{
    [Test]
    public async Task A_change_of_an_entry_over_NFS_breaks_the_lease([Values("write", "buffer", "truncate", "chmod", "touch", "acl")] string change)
    {
        LeaseDirectory("other");
        var file = await StoreAsync("f");
        await ChangeAsync(file, change);
        Assert.That(Host.Tree.Opens.FindLease(new Guid(9, 0, 0, new byte[8]), LeaseKey)!.Breaking, Is.False, "another directory");

        // A name in the leased directory, which the Mac has seen.
        var directory = (await DescribeAsync("other")).Inode;
        Assert.That((await Host.Tree.Names.RenameAsync(Host.Tree.Root, "f"u8, directory, "f"u8, Caller.Root)).Status, Is.EqualTo(FileStatus.Ok));
        Assert.That(Mac.AwaitNotification().U32(28), Is.Zero);
        Mac.Ask(Smb2Command.OplockBreak, Bodies.LeaseAcknowledgment(LeaseKey, 0)).Require(NtStatus.Success);
        LeaseDirectory("other");

        await ChangeAsync(file, change);
        var broken = Mac.AwaitNotification();
        Assert.That((new Guid(broken.Body.Slice(8, 16)), broken.U32(24), broken.U32(28)), Is.EqualTo((LeaseKey, 3u, 0u)));
    }

    [Test]
    public async Task A_chmod_of_the_directory_itself_breaks_it()
    {
        LeaseDirectory("d");
        await ChangeAsync(new AttributeChanges { Mode = 0x1C0 }, "d");
        Assert.That(Mac.AwaitNotification().U32(28), Is.Zero);
    }

    private async Task ChangeAsync(InodeId file, string change)
    {
        var (tree, stability) = (Host.Tree, change == "write" ? WriteStability.FileSync : WriteStability.Unstable);
        var status = change switch
        {
            "write" or "buffer" => (await tree.Writer.WriteAsync(file, 0, new ReadOnlySequence<byte>([1]), stability, Caller.Root, DataAccess.ByMode)).Status,
            "truncate" => (await tree.Attributes.SetAsync(file, new() { Size = 5 }, null, Caller.Root)).Status,
            "chmod" => (await tree.Attributes.SetAsync(file, new() { Mode = 0x1A4 }, null, Caller.Root)).Status,
            "touch" => (await tree.Attributes.SetAsync(file, new() { ModifyTime = TimeChange.ToServerTime }, null, Caller.Root)).Status,
            _ => (await tree.Security.SetDescriptorAsync(file, (await tree.Security.ReadDescriptorAsync(file)).Descriptor!, Caller.Root)).Status,
        };
        Assert.That(status, Is.EqualTo(FileStatus.Ok));
    }
}
