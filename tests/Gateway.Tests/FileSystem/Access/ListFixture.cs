using Gateway.FileSystem;
using Gateway.FileSystem.Grants;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;

namespace Gateway.Tests.FileSystem.Access;

/// <summary>Directories with lists, as an administrator gives them.</summary>
public abstract class ListFixture : TreeFixture
{
    private protected static readonly Grant AliceWrites = new(Trustee.User(Alice.Uid), AccessLevel.Write);
    private protected static readonly Grant BobWrites = new(Trustee.User(Bob.Uid), AccessLevel.Write);
    private protected static readonly Grant BobReads = BobWrites with { Level = AccessLevel.Read };

    private protected async Task<InodeId> ShareAsync(InodeId parent, string name, params Grant[] grants)
    {
        var top = await MakeDirectoryAsync(parent, name);
        await RunAsync(new PermissionJob(top, name) { Grants = grants, Replaces = true, TakesTop = true, Limit = ShareLimit.ByList });
        return top;
    }

    private protected Task<PermissionProgress> ChangeAsync(InodeId top, params Grant[] grants) =>
        RunAsync(new PermissionJob(top, "/") { Grants = grants, IsRecursive = true });

    private protected async Task<PermissionProgress> RunAsync(PermissionJob job)
    {
        var (run, ended) = (await Tree.Grants.BeginAsync(job, marksUndo: false, [], default))!.Value;
        await ended;
        Assert.That(run.Progress.Outcome, Is.EqualTo(FileStatus.Ok));
        return run.Progress;
    }

    private protected async Task<AccessLevel> LevelAsync(InodeId inode, Caller caller) =>
        (await Tree.Security.AccessAsync(inode, AccessRights.Read | AccessRights.Modify, caller)).Granted switch
        {
            AccessRights.None => AccessLevel.None,
            AccessRights.Read => AccessLevel.Read,
            _ => AccessLevel.Write,
        };

    /// <summary>With the modes that a Linux client sends below a default ACL.</summary>
    protected async Task<InodeId> FileAsync(InodeId directory, string name, Caller caller = default, string mode = "666") =>
        Made(await Tree.Inodes.CreateAsync(directory, Bytes(name), CreateMode.Guarded, Mode(Convert.ToUInt32(mode, 8)), 0, caller));

    protected async Task<InodeId> FolderAsync(InodeId directory, string name, Caller caller = default) =>
        Made(await Tree.Inodes.MakeDirectoryAsync(directory, Bytes(name), Mode(0x1FF), caller));

    protected async Task<FileStatus> ChmodAsync(InodeId inode, string mode, Caller caller) =>
        (await Tree.Attributes.SetAsync(inode, Mode(Convert.ToUInt32(mode, 8)), null, caller)).Status;

    protected async Task<FileStatus> MoveAsync(InodeId from, string name, InodeId to) =>
        (await Tree.Names.RenameAsync(from, Bytes(name), to, Bytes(name), Root)).Status;
}
