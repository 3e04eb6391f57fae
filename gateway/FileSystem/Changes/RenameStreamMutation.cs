using Gateway.FileSystem.Notices;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Changes;

/// <summary>Renames a named stream (MS-FSA 2.1.5.14.11).</summary>
internal sealed class RenameStreamMutation(
    VolumeContext volume, Caller caller, InodeId file, byte[] fromName, byte[] toName, bool replaces)
    : TreeMutation(volume, caller, null)
{
    protected override ChangeResult Run(MutationContext context)
    {
        if (!InodeRows.TryGet(context, file, out var inode)) return new ChangeResult { Status = FileStatus.Stale };

        var before = inode.Before();
        var status = Check(context, inode, out var stream, out var target);
        if (status == FileStatus.Ok) Move(context, ref inode, stream, target);
        return ResultOf(status, file, before, inode);
    }

    private FileStatus Check(MutationContext context, in Inode inode, out StreamLink stream, out StreamLink? target)
    {
        target = null;
        if (!StreamRows.TryGet(context, file.Number, fromName, out stream)) return FileStatus.NoEntry;
        if (!CaseFolding.AreEqual(fromName, toName)
            && StreamRows.TryGet(context, file.Number, toName, out var present))
        {
            target = present;
        }

        if (target is not null && !replaces) return FileStatus.Exists;
        return Allows(context, file.Number, inode, Permissions.Write) ? FileStatus.Ok : FileStatus.AccessDenied;
    }

    private void Move(MutationContext context, ref Inode inode, in StreamLink stream, StreamLink? target)
    {
        if (target is { } replaced) DestroyStream(new InodeRemoval(context), file.Number, replaced);
        StreamRows.Delete(context, file.Number, stream.Name);
        StreamRows.Put(context, file.Number, stream with { Name = toName });
        Volume.Opens.RecordStreamMove(context, file, stream.Inode, toName);
        inode.Touch(context.ClockNanoseconds, KeepsDeclared);
        InodeRows.Put(context, file.Number, inode);
        if (HasListeners && ChangeNames.DescribeStream(
                context, file.Number, inode, TreeChangeKind.StreamRenamed, toName, ChangedParts.StreamName)
            is { } change)
        {
            Notify(change with { FromName = stream.Name });
        }
    }
}
