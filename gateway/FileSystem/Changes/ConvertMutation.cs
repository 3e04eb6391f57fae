using Gateway.FileSystem.Audit;
using Gateway.FileSystem.Notices;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Changes;

/// <summary>
/// Turns an empty file or directory into a symbolic link, or a symbolic link into an empty file. SMB clients do this to an
/// inode that they have open (MS-FSA 2.1.5.10.37, FSCTL_SET_REPARSE_POINT).
/// </summary>
/// <param name="target">The target of the link; null to convert to a file.</param>
internal sealed class ConvertMutation(VolumeContext volume, Caller caller, InodeId id, byte[]? target)
    : TreeMutation(volume, caller, null)
{
    private InodeType Type => target is null ? InodeType.File : InodeType.SymbolicLink;

    protected override AuditSubject? Subject => new(AuditAction.Write, id);

    protected override ChangeResult Run(MutationContext context)
    {
        if (!InodeRows.TryGet(context, id, out var inode)) return new ChangeResult { Status = FileStatus.Stale };

        var before = inode.Before();
        var status = Check(context, inode);
        if (status == FileStatus.Ok) status = Rename(context, inode);
        if (status == FileStatus.Ok)
        {
            Convert(context, ref inode);
            NotifyChange(context, id, inode, ChangedParts.Attributes | ChangedParts.Size);
        }

        return ResultOf(status, id, before, inode);
    }

    private FileStatus Check(MutationContext context, in Inode inode)
    {
        if (!Allows(context, id.Number, inode, Permissions.Write)) return FileStatus.AccessDenied;
        if (target is null) return inode.Type == InodeType.SymbolicLink ? FileStatus.Ok : FileStatus.NotAReparsePoint;
        if (inode.Type == InodeType.SymbolicLink) return FileStatus.Ok;
        if (inode.IsDirectory) return inode.Entries > 0 ? FileStatus.NotEmpty : FileStatus.Ok;
        return inode.IsFile && !inode.IsStream && inode.Size == 0 ? FileStatus.Ok : FileStatus.InvalidArgument;
    }

    /// <summary>
    /// Directory entries hold the type too. An inode with several names is refused, because not all its entries can be found.
    /// </summary>
    private FileStatus Rename(MutationContext context, in Inode inode)
    {
        if (inode.Type == Type) return FileStatus.Ok;
        if (!inode.IsDirectory && inode.Links != 1) return FileStatus.InvalidArgument;
        if (!NameRows.TryGetOwn(context, id.Number, out var directory, out var name)
            || !InodeRows.TryGetLink(context, directory, name, out var link)
            || !InodeRows.TryGet(context, directory, out var parent))
        {
            return FileStatus.InvalidArgument;
        }

        InodeRows.ChangeType(context, directory, name, link, Type);
        if (!inode.IsDirectory) return FileStatus.Ok;

        parent.Links--;
        InodeRows.Put(context, directory, parent);
        return FileStatus.Ok;
    }

    private void Convert(MutationContext context, ref Inode inode)
    {
        // These fields have other meanings in an inode of the other type.
        if (inode.Type != Type)
        {
            inode.CreateVerifier = 0;
            inode.InlineBytes = 0;
            inode.DataVersion = 0;
            inode.Flags &= ~InodeFlags.HasVerifier;
        }

        Span<byte> buffer = stackalloc byte[RowKeys.OneNumberBytes];
        var key = RowKeys.One(buffer, RowKeys.TargetPrefix, id.Number);
        if (target is null) context.Delete(key);
        else context.Put(key, target);

        inode.Type = Type;
        inode.Links = 1;
        inode.Size = inode.Used = target?.Length ?? 0;
        inode.StampContent(context.ClockNanoseconds, Caller.KeptTimes);
        InodeRows.Put(context, id.Number, inode);
    }
}
