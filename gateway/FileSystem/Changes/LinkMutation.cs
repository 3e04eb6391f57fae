using Gateway.FileSystem.Audit;
using Gateway.FileSystem.Notices;
using Gateway.FileSystem.Quotas;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Changes;

/// <summary>LINK (RFC 1813 §3.3.15).</summary>
internal sealed class LinkMutation(
    VolumeContext volume, Caller caller, RecordedReply? reply, InodeId id, InodeId directory, byte[] name)
    : TreeMutation(volume, caller, reply)
{
    /// <summary>How the new name is compared with existing ones.</summary>
    public NameMatch Match { get; init; }

    /// <summary>An existing name that matches is replaced, except the name of a directory.</summary>
    public bool Replaces { get; init; }

    protected override AuditSubject? Subject => new(AuditAction.Link, directory, name);

    protected override ValueTask YieldAsync(IOpenFiles opens, CancellationToken cancellation)
    {
        opens.BreakDirectory(directory);
        return ValueTask.CompletedTask;
    }

    protected override ChangeResult Run(MutationContext context)
    {
        if (!InodeRows.TryGet(context, id, out var inode) || inode.Links == 0)
            return new ChangeResult { Status = FileStatus.Stale };

        var status = LoadDirectory(context, directory, out var parent);
        if (status == FileStatus.Ok && !Allows(context, directory.Number, parent, Permissions.Execute))
            status = FileStatus.AccessDenied;
        if (status == FileStatus.Ok) status = Suits(context, inode, parent);
        Inode target = default;
        var meets = NameRows.TryFind(context, directory.Number, name, Match, out var met, out var stored);
        if (status == FileStatus.Ok && meets) status = Meet(context, met, out target);
        if (status == FileStatus.Ok && !Allows(context, directory.Number, parent, Permissions.Write))
            status = FileStatus.AccessDenied;
        if (status != FileStatus.Ok) return RefuseBoth(status, inode, parent);

        var before = parent.Before();
        var inodeBefore = inode.Before();
        if (meets) Unlink(context, ref parent, stored, met, target);
        var cookie = meets ? met.CookieFor(context, stored.Span, name) : null;
        InodeRows.Link(context, directory.Number, ref parent, name, id.Number, inode.Type, cookie);
        if (HasListeners) Notify(OfName(TreeChangeKind.Added, id, inode.Type, directory, name));
        inode.Links++;
        var isListChanged = Following.AfterLink(context, Volume, id.Number, ref inode, Caller);
        QuotaDirectories.Adopt(context, directory.Number, parent, id.Number, ref inode);
        inode.Touch(context.ClockNanoseconds, KeepsDeclared);
        InodeRows.Put(context, id.Number, inode);
        if (isListChanged) NotifyChange(context, id, inode, ChangedParts.Security);
        return new ChangeResult
        {
            Status = FileStatus.Ok,
            Inode = new InodeChange(inodeBefore, Volume.View.Describe(id.Number, inode)),
            Directory = PutChanged(context, directory, ref parent, before),
        };
    }

    private FileStatus Meet(MutationContext context, in NameLink link, out Inode target)
    {
        target = default;
        if (!Replaces) return FileStatus.Exists;
        if (!InodeRows.TryGet(context, link.Inode, out target))
            throw new InvalidDataException("A directory entry refers to a missing inode.");

        // The inode already has this name, perhaps in another spelling.
        return target.IsDirectory || link.Inode == id.Number ? FileStatus.Exists : FileStatus.Ok;
    }

    private void Unlink(
        MutationContext context, ref Inode parent, ReadOnlyMemory<byte> stored, in NameLink link, Inode target)
    {
        if (HasListeners) Notify(OfRemoval(link, target, directory, stored));
        InodeRows.Unlink(context, directory.Number, ref parent, stored.Span, link);
        DropLink(context, link.Inode, ref target, directory.Number, name, isReplaced: true);
    }

    private FileStatus Suits(MutationContext context, in Inode inode, in Inode parent)
    {
        if (inode.IsDirectory || Volume.Roots.Forbids(context, directory, name, Caller)) return FileStatus.NotPermitted;
        if (inode.QuotaDirectory != parent.QuotaDirectory && IsElsewhere(context, inode)) return FileStatus.CrossDevice;

        // A file handle does not say by which name it was found, so all names stay below one limit.
        if (Volume.Limits.Of(context, id.Number, inode) != Volume.Limits.In(context, directory.Number)) return FileStatus.CrossDevice;
        return inode.Links >= Volume.LinksMax ? FileStatus.TooManyLinks : FileStatus.Ok;
    }

    // While the volume is being counted, inodes may not have their final quota directory yet.
    private bool IsElsewhere(MutationContext context, in Inode inode)
    {
        var place = NameRows.TryGetOwn(context, id.Number, out var above, out _)
            ? QuotaDirectories.Nearest(context, above)
            : inode.QuotaDirectory ?? 0;
        return place != QuotaDirectories.Nearest(context, directory.Number);
    }

    private ChangeResult RefuseBoth(FileStatus status, in Inode inode, in Inode parent) => new()
    {
        Status = status,
        Inode = new InodeChange(null, Volume.View.Describe(id.Number, inode)),
        Directory = parent.Type == 0
            ? default
            : new InodeChange(parent.Before(), Volume.View.Describe(directory.Number, parent)),
    };
}
