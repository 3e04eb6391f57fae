using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Notices;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Grants;

/// <summary>Applies the grants and the owner of a job to one inode. Running it again changes nothing.</summary>
/// <remarks>It is not audited, because the whole job is. A new owner may exceed a quota, as after a restore.</remarks>
internal class GrantMutation(VolumeContext volume, InodeId id, PermissionJob job) : TreeMutation(volume, Caller.Root, null)
{
    public bool HasChanged { get; private set; }

    /// <summary>The inode is private, or in a private directory. Valid after the mutation has run.</summary>
    public bool IsPrivate { get; set; }

    /// <summary>Access was not given, because it is private.</summary>
    public bool HasWithheld { get; protected set; }

    protected PermissionJob Job => job;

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

    /// <summary>The permissions that the inode is to get. Null if the ACL would be too long.</summary>
    public virtual InodePermissions? Decide(IRowReader rows, ulong number, in Inode inode, InodePermissions before)
    {
        var grants = inode.Type == InodeType.SymbolicLink ? [] : Choose(job.Grants, before, number);
        var owned = job.Owner is { } owner ? before.GivenTo(owner, Volume.Access.Sids, inode.IsDirectory) : Demote(before, inode);
        return inode.Type == InodeType.SymbolicLink ? owned : Edit(owned, grants, inode.IsDirectory);
    }

    /// <summary>What is private stays with its owner, who may have no other right to it, unless that user is denied.</summary>
    protected InodePermissions Demote(InodePermissions permissions, in Inode inode) =>
        job.Demoted.Contains(permissions.Uid) && (!IsPrivate || job.Grants.Contains(new(Trustee.User(permissions.Uid), AccessLevel.None)))
            ? permissions.GivenTo(0, Volume.Access.Sids, inode.IsDirectory)
            : permissions;

    /// <summary>Null if the ACL would be too long.</summary>
    protected InodePermissions? Edit(InodePermissions permissions, IReadOnlyList<Grant> grants, bool isDirectory)
    {
        if (grants.Count == 0 && !job.Replaces) return permissions;

        var sids = Volume.Access.Sids;
        if (permissions.Descriptor is { } descriptor && !job.Replaces)
            return GrantEdits.Apply(descriptor, grants, sids, isDirectory) is { } one ? permissions.With(one, sids, isDirectory) : null;

        var lists = GrantEdits.Apply(permissions.ToAcls(sids), grants, job.Replaces, permissions.Gid, isDirectory);
        return lists is null ? null : permissions.With(lists);
    }

    /// <summary>For what is private, only the grants that take access away.</summary>
    protected IReadOnlyList<Grant> Choose(IReadOnlyList<Grant> grants, InodePermissions permissions, ulong number)
    {
        if (job.Replaces || number == job.Top.Number) return grants;

        var list = new GrantList(permissions.ToAcls(Volume.Access.Sids).Access, permissions.Gid);
        IsPrivate |= job.Readers.Any(reader => reader != Trustee.User(permissions.Uid) && !list.Admits(reader) && !IsShutOut(reader));
        HasWithheld = IsPrivate && grants.Any(grant => grant.Level > Grant.LevelOf(list.Find(grant.Trustee) ?? 0));
        return IsPrivate ? [.. grants.Where(grant => Narrows(grant, list))] : grants;

        // A job that was interrupted meets inodes from which it has removed a reader itself. They have all its grants.
        bool IsShutOut(Trustee reader) => grants.Any(grant => grant.Trustee == reader && grant.Bits == 0)
            && grants.Where(grant => grant.Bits != 0).All(grant => list.Admits(grant.Trustee));
    }

    private static bool Narrows(Grant grant, GrantList list) => grant.Level switch
    {
        AccessLevel.None => true,
        AccessLevel.Read => list.Find(grant.Trustee) is { } bits && Grant.LevelOf(bits) == AccessLevel.Write,
        null => list.Find(grant.Trustee) is > 0,
        _ => false,
    };
}
