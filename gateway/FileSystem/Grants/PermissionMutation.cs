using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Notices;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Grants;

/// <summary>Changes the permissions of one inode for an administrator. Running it again changes nothing.</summary>
/// <remarks>It is not audited, because the whole job is. A new owner may exceed a quota, as after a restore.</remarks>
internal abstract class PermissionMutation(VolumeContext volume, InodeId id) : TreeMutation(volume, Caller.Root, null)
{
    public bool HasChanged { get; private set; }

    /// <summary>The inode is private, or in a private directory. Valid after the mutation has run.</summary>
    public bool IsPrivate { get; set; }

    /// <summary>Access was not given, because it is private.</summary>
    public bool HasWithheld { get; protected set; }

    protected sealed override ChangeResult Run(MutationContext context)
    {
        if (!InodeRows.TryGet(context, id, out var inode)) return new ChangeResult { Status = FileStatus.Stale };

        var before = InodePermissions.Read(context, id.Number, inode);
        if (Decide(context, id.Number, inode, before) is not { } after) return new ChangeResult { Status = FileStatus.TooManyLinks };

        HasChanged = after != before;
        if (HasChanged)
        {
            after.Write(context, id.Number, ref inode);
            inode.Touch(context.ClockNanoseconds);
            InodeRows.Put(context, id.Number, inode);
            NotifyChange(context, id, inode, ChangedParts.Attributes | ChangedParts.Security);
        }

        return new ChangeResult { Status = FileStatus.Ok };
    }

    /// <summary>Null if the ACL would be too long.</summary>
    protected abstract InodePermissions? Decide(MutationContext context, ulong number, in Inode inode, InodePermissions before);
}
