using Gateway.FileSystem.Notices;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Changes;

/// <summary>Sets or removes one extended attribute by the rules of Linux for the namespace "user" (xattr(7)).</summary>
internal sealed class ChangeExtendedAttributeMutation(
    VolumeContext volume, Caller caller, RecordedReply? reply, InodeId id, ExtendedAttributeChange change)
    : TreeMutation(volume, caller, reply)
{
    protected override bool Frees => change.Value is null;

    protected override ValueTask YieldAsync(IOpenFiles opens, CancellationToken cancellation) =>
        opens.YieldAsync(id, CachingUse.Read, cancellation);

    protected override ChangeResult Run(MutationContext context)
    {
        if (!InodeRows.TryGet(context, id, out var inode)) return new ChangeResult { Status = FileStatus.Stale };
        var (before, all) = (inode.Before(), AttributeRows.Get(context, id.Number).ToList());
        var status = Check(context, inode) is var refusal and not FileStatus.Ok ? refusal : Apply(all);
        if (status == FileStatus.Ok)
        {
            AttributeRows.Put(context, id.Number, ref inode, all);
            inode.Touch(context.ClockNanoseconds);
            InodeRows.Put(context, id.Number, inode);
            NotifyChange(context, id, inode, ChangedParts.ExtendedAttributes);
        }

        return ResultOf(status, id, before, inode);
    }

    // Everybody may write to symbolic links, and to directories like /tmp.
    private FileStatus Check(MutationContext context, in Inode inode)
    {
        var isSticky = inode.IsDirectory && (inode.Mode & Permissions.Sticky) != 0;
        return !inode.IsFile && !inode.IsDirectory || isSticky && !Volume.Access.ActsAsOwner(context, id.Number, inode, Caller)
            ? FileStatus.NotPermitted
            : Allows(context, id.Number, inode, Permissions.Write) ? FileStatus.Ok : FileStatus.AccessDenied;
    }

    private FileStatus Apply(List<ExtendedAttribute> all)
    {
        var at = all.FindIndex(known => known.Name.Span.SequenceEqual(change.Name));
        if (change.Exists is { } exists && exists != at >= 0) return exists ? FileStatus.NoEntry : FileStatus.Exists;
        if (at < 0 && change.Value is not null) all.Add(new ExtendedAttribute(0, change.Name, change.Value));
        else if (change.Value is not null) all[at] = all[at] with { Value = change.Value };
        else if (at >= 0) all.RemoveAt(at);
        return AttributeRows.CheckAll(all);
    }
}
