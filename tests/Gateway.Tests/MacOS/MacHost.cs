using System.Text;
using Gateway.FileSystem;
using Gateway.Protocol.Smb2;
using Gateway.SmbClient;
using Gateway.Tests.Smb.Commands;

namespace Gateway.Tests.MacOS;

/// <summary>
/// Replays the requests of Apple's SMB client, as its published source builds them (SMBClient-494, macOS 15). No Mac has sent them.
/// </summary>
public abstract class MacHost : RequestHost
{
    protected const uint OpenOnly = 1;
    protected const uint OpenReparsePoint = 0x200000;

    /// <summary>A session of alice that has negotiated AAPL.</summary>
    protected SmbSession Mac { get; private set; } = null!;

    [SetUp]
    public void EnterAsMac() => Mac = Greeted(Enter(9));

    [TearDown]
    public void LeaveAsMac() => Mac.Dispose();

    internal static SmbSession Greeted(SmbSession session)
    {
        var query = Bodies.CreateContext("AAPL", new MessageWriter().U32(1).U32(0).U64(7).U64(15).ToArray());
        session.CloseFile(session.CreateFile("", Reading, OpenOnly, contexts: query));
        return session;
    }

    /// <summary>The listing of a directory, by name.</summary>
    internal static Dictionary<string, byte[]> Browse(SmbSession session, string directory) => List(session, directory);

    /// <summary>FileBasicInformation with a write time and attributes.</summary>
    protected static byte[] Basic(long writeTime, uint attributes) => new MessageWriter().Zeros(16).U64((ulong)writeTime).U64(0).U32(attributes).U32(0).ToArray();

    /// <summary>Creates a file in the root, as an NFS client does.</summary>
    protected async Task<InodeId> StoreAsync(string name, InodeId? directory = null)
    {
        var made = await Host.Tree.Inodes.CreateAsync(
            directory ?? Host.Tree.Root, Encoding.UTF8.GetBytes(name), CreateMode.Guarded, new AttributeChanges { Mode = 0x1B6 }, 0, Caller.Root);
        Assert.That(made.Status, Is.EqualTo(FileStatus.Ok));
        return made.Inode.After!.Value.Inode;
    }

    /// <summary>Opens a directory with a lease for reading and handles, as the Mac does to cache its listing.</summary>
    protected void LeaseDirectory(string name)
    {
        var reply = Mac.Ask(Smb2Command.Create, Bodies.Create(name, Reading, options: DirectoryOption, oplock: LeaseLevel, contexts: Bodies.LeaseContext(LeaseKey, 3)));
        Assert.That(BitConverter.ToUInt32(reply.Require(NtStatus.Success).CreateContext("RqLs")!, 16), Is.EqualTo(3));
    }
}
