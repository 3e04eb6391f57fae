using Gateway.FileSystem.Audit;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Changes;

/// <summary>REMOVE and RMDIR (RFC 1813 §3.3.12, §3.3.13).</summary>
internal sealed class RemoveMutation(
    VolumeContext volume, Caller caller, RecordedReply? reply, InodeId directory, byte[] name, bool ofDirectory)
    : TreeMutation(volume, caller, reply)
{
    /// <summary>The inode that the name must refer to; it may be of any kind. Null accepts any inode of the right kind.</summary>
    public InodeId? Expected { get; init; }

    protected override AuditSubject? Subject => new(AuditAction.Remove, directory, name);

    protected override bool Frees => true;

    protected override async ValueTask YieldAsync(IOpenFiles opens, CancellationToken cancellation)
    {
        await opens.YieldNameAsync(directory, name, cancellation);
        opens.BreakDirectory(directory);
    }

    protected override ChangeResult Run(MutationContext context)
    {
        var status = LoadDirectory(context, directory, out var parent);
        if (status != FileStatus.Ok) return Refuse(status, directory, parent);
        if (!Allows(context, directory.Number, parent, Permissions.Execute))
            return Refuse(FileStatus.AccessDenied, directory, parent);
        if (!InodeRows.TryGetLink(context, directory.Number, name, out var link))
            return Refuse(FileStatus.NoEntry, directory, parent);
        if (!Allows(context, directory.Number, parent, Permissions.Write))
            return Refuse(FileStatus.AccessDenied, directory, parent);
        if (!InodeRows.TryGet(context, link.Inode, out var inode))
            throw new InvalidDataException("A directory entry refers to a missing inode.");
        if (!Volume.Access.AllowsRemoval(context, directory.Number, parent, link.Inode, inode, Caller))
            return Refuse(FileStatus.NotPermitted, directory, parent);
        if (Volume.Roots.Forbids(context, directory, name, Caller)) return Refuse(FileStatus.NotPermitted, directory, parent);

        status = Suits(link, inode);
        if (status != FileStatus.Ok) return Refuse(status, directory, parent);

        var before = parent.Before();
        if (HasListeners) Notify(OfRemoval(link, inode, directory, name));
        InodeRows.Unlink(context, directory.Number, ref parent, name, link);
        if (inode.IsDirectory) parent.Links--;
        Authored?.NoteUnlinked(link.Inode, inode, directory.Number, name);
        DropLink(context, link.Inode, ref inode, directory.Number, name, isReplaced: false);
        return new ChangeResult
        {
            Status = FileStatus.Ok,
            Directory = PutChanged(context, directory, ref parent, before),
        };
    }

    private FileStatus Suits(in NameLink link, in Inode inode)
    {
        if (Expected is { } expected)
        {
            if (expected != new InodeId(link.Inode, inode.Generation)) return FileStatus.NoEntry;
            return inode.IsDirectory && inode.Entries > 0 ? FileStatus.NotEmpty : FileStatus.Ok;
        }

        if (!ofDirectory) return inode.IsDirectory ? FileStatus.IsDirectory : FileStatus.Ok;
        if (!inode.IsDirectory) return FileStatus.NotDirectory;
        return inode.Entries == 0 ? FileStatus.Ok : FileStatus.NotEmpty;
    }
}
