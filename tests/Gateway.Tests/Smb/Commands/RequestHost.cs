using System.Text;
using Gateway.FileSystem;
using Gateway.FileSystem.Security;
using Gateway.Protocol.Smb2;
using Gateway.Smb.Trees;
using Gateway.SmbClient;

namespace Gateway.Tests.Smb.Commands;

/// <summary>Single requests about files, a line each.</summary>
public abstract class RequestHost : PersistentHost
{
    protected const uint Reading = 0x120089;
    protected const uint Delete = 0x10000;
    protected const uint DirectoryOption = 1;
    protected const byte BasicClass = 4;

    /// <summary>Client 1, logged on as alice.</summary>
    protected SmbSession Alice { get; private set; } = null!;

    [SetUp]
    public void EnterAsAlice() => Alice = Enter();

    [TearDown]
    public void LeaveAsAlice() => Alice.Dispose();

    /// <summary>Adds a share of the whole volume, and returns its name.</summary>
    private protected async Task<string> ShareAsync(Func<Share, Share> options)
    {
        var share = options(new Share { Name = "other", Files = Host.Tree });
        Assert.That(Host.Server.Shares.TryFind(SmbHost.ContinuousShare, out var present));
        await Host.Server.ReplaceSharesAsync([present!, share], new HashSet<string>());
        return share.Name;
    }

    protected async Task<InodeAttributes> DescribeAsync(params string[] path)
    {
        ReadOnlyMemory<byte>[] names = [.. path.Select(name => Encoding.UTF8.GetBytes(name))];
        var walk = await Host.Tree.Paths.WalkAsync(Host.Tree.Root, names, NameMatch.Exact, null);
        Assert.That(walk.Status, Is.EqualTo(FileStatus.Ok));
        return walk.Attributes;
    }

    protected async Task ChangeAsync(AttributeChanges changes, params string[] path)
    {
        var changed = await Host.Tree.Attributes.SetAsync((await DescribeAsync(path)).Inode, changes, null, Caller.Root);
        Assert.That(changed.Status, Is.EqualTo(FileStatus.Ok));
    }

    /// <summary>The status of a CREATE. What it opens is closed again.</summary>
    protected static NtStatus TryOpen(
        SmbSession session, string name, uint access = Reading, uint disposition = 1, uint options = 0, uint share = 7)
    {
        var reply = session.Ask(Smb2Command.Create, Bodies.Create(name, access, disposition, options, share));
        if (reply.Status == NtStatus.Success) session.CloseFile(reply.FileId);
        return reply.Status;
    }

    protected static byte[] Query(SmbSession session, SmbFileId file, byte information) =>
        OutputOf(session.Ask(Smb2Command.QueryInfo, Bodies.QueryInfo(file, 1, information)));

    protected static NtStatus Set(SmbSession session, SmbFileId file, byte information, byte[] content) =>
        session.Ask(Smb2Command.SetInfo, Bodies.SetInfo(file, 1, information, content)).Status;

    protected static SecurityDescriptor SecurityOf(SmbSession session, string name, uint parts = 7)
    {
        var file = session.CreateFile(name, Reading, disposition: 1);
        var output = OutputOf(session.Ask(Smb2Command.QueryInfo, Bodies.QueryInfo(file, 3, 0, additional: parts)));
        session.CloseFile(file);
        Assert.That(SecurityDescriptor.TryParse(output, out var descriptor));
        return descriptor!;
    }

    protected static void SetList(SmbSession session, string name, params AccessControlEntry[] entries)
    {
        var file = session.CreateFile(name, access: 0x60000, disposition: 1);
        session.Ask(Smb2Command.SetInfo, Bodies.SetInfo(file, 3, 0, DescriptorOf(entries), additional: 4)).Require(NtStatus.Success);
        session.CloseFile(file);
    }

    protected static byte[] DescriptorOf(params AccessControlEntry[] entries) =>
        new SecurityDescriptor { Control = SecurityControl.DaclPresent, Dacl = new AccessControlList(entries) }.ToBytes();

    protected static AccessControlEntry Allow(Sid sid, AceFlags flags = AceFlags.None) =>
        new(AceType.AccessAllowed, flags, AccessMask.FileAll, sid);

    /// <summary>The entries of a directory, each with its record of class IdBothDirectory.</summary>
    protected static Dictionary<string, byte[]> List(SmbSession session, string directory, string pattern = "*")
    {
        var file = session.CreateDirectory(directory);
        var output = OutputOf(session.Ask(Smb2Command.QueryDirectory, Bodies.QueryDirectory(file, pattern)));
        session.CloseFile(file);
        var records = new Dictionary<string, byte[]>();
        for (int at = 0, next = -1; next != 0; at += next)
        {
            next = BitConverter.ToInt32(output, at);
            records.Add(Encoding.Unicode.GetString(output, at + 104, BitConverter.ToInt32(output, at + 60)), output[at..(at + 104)]);
        }

        return records;
    }

    private static byte[] OutputOf(SmbReply reply) => reply.Require(NtStatus.Success).Body.Slice(8, (int)reply.U32(4)).ToArray();
}
