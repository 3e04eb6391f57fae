using Gateway.FileSystem.Audit;
using Gateway.FileSystem.Notices;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Changes;

/// <summary>Removes a named stream if its name still refers to the expected one.</summary>
internal sealed class RemoveStreamMutation(VolumeContext volume, Caller caller, InodeId file, byte[] name, InodeId expected)
    : TreeMutation(volume, caller, null)
{
    protected override AuditSubject? Subject => new(AuditAction.Write, file);

    protected override bool Frees => true;

    protected override ChangeResult Run(MutationContext context)
    {
        if (!InodeRows.TryGet(context, file, out var inode)) return new ChangeResult { Status = FileStatus.Stale };

        var before = inode.Before();
        var status = FileStatus.NoEntry;
        if (StreamRows.TryGet(context, file.Number, name, out var stream) && stream.Inode == expected.Number
            && InodeRows.TryGet(context, expected, out _))
        {
            status = Allows(context, file.Number, inode, Permissions.Write) ? FileStatus.Ok : FileStatus.AccessDenied;
        }

        if (status == FileStatus.Ok) Remove(context, stream, ref inode);
        return ResultOf(status, file, before, inode);
    }

    private void Remove(MutationContext context, in StreamLink stream, ref Inode inode)
    {
        DestroyStream(new InodeRemoval(context), file.Number, stream);
        if (StreamRows.List(context, file.Number).Count == 0) inode.Flags &= ~InodeFlags.HasStreams;
        inode.Touch(context.ClockNanoseconds, KeepsDeclared);
        InodeRows.Put(context, file.Number, inode);
        if (HasListeners && ChangeNames.DescribeStream(
                context, file.Number, inode, TreeChangeKind.StreamRemoved, stream.Name, ChangedParts.StreamName)
            is { } change)
        {
            Notify(change);
        }
    }
}
