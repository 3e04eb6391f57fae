using Gateway.FileSystem.Audit;
using Gateway.FileSystem.Notices;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Changes;

/// <summary>Overwrites or supersedes a file (MS-FSA 2.1.5.1.2).</summary>
internal sealed class ReplaceMutation(VolumeContext volume, Caller caller, ReplaceRequest request)
    : TreeMutation(volume, caller, null)
{
    private InodeId Inode => request.Inode;

    protected override AuditSubject? Subject => new(AuditAction.Truncate, Inode);

    protected override ChangeResult Run(MutationContext context)
    {
        if (!InodeRows.TryGet(context, Inode, out var inode)) return new ChangeResult { Status = FileStatus.Stale };

        var before = inode.Before();
        var status = Check(context, inode);
        if (status == FileStatus.Ok)
        {
            inode.TouchContent(context.ClockNanoseconds);
            Truncation.SetSize(context, Inode.Number, ref inode, 0);
            RemoveStreams(context, ref inode);
            AttributeRows.Put(
                context, Inode.Number, ref inode, AttributeRows.Merge([], request.ExtendedAttributes));
            inode.Dos = request.Dos;
            InodeRows.Put(context, Inode.Number, inode);
            NotifyChange(
                context, Inode, inode, ChangedParts.Size | ChangedParts.LastWrite | ChangedParts.Attributes);
        }

        return ResultOf(status, Inode, before, inode);
    }

    private FileStatus Check(MutationContext context, in Inode inode)
    {
        if (inode.IsDirectory) return FileStatus.IsDirectory;
        if (!inode.IsFile || inode.IsStream) return FileStatus.InvalidArgument;
        return Allows(context, Inode.Number, inode, Permissions.Write) ? FileStatus.Ok : FileStatus.AccessDenied;
    }

    private void RemoveStreams(MutationContext context, ref Inode inode)
    {
        if ((inode.Flags & InodeFlags.HasStreams) == 0) return;

        var kept = 0;
        var removal = new InodeRemoval(context);
        foreach (var stream in StreamRows.List(context, Inode.Number))
        {
            if (IsKept(context, stream))
            {
                kept++;
                continue;
            }

            DestroyStream(removal, Inode.Number, stream);
            if (HasListeners && ChangeNames.DescribeStream(
                    context, Inode.Number, inode, TreeChangeKind.StreamRemoved, stream.Name, ChangedParts.StreamName)
                is { } change)
            {
                Notify(change);
            }
        }

        if (kept == 0) inode.Flags &= ~InodeFlags.HasStreams;
    }

    private bool IsKept(MutationContext context, in StreamLink stream) =>
        request.KeptStreams.Count > 0
        && InodeRows.TryGet(context, stream.Inode, out var inode)
        && request.KeptStreams.Contains(new InodeId(stream.Inode, inode.Generation));
}
