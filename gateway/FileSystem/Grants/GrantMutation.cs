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

    /// <summary>The inode has its own ACL, or is in a directory that has. Valid after the mutation has run.</summary>
    public bool IsPrivate { get; set; }

    /// <summary>
    /// Finds what keeps out those who lose the private directory above. After the mutation has run, it is for the content of the inode.
    /// </summary>
    public OwnLists? Losers { get; set; }

    /// <summary>Access was not given, because it is private.</summary>
    public bool HasWithheld { get; protected set; }

    /// <summary>The job has nothing to change below the inode.</summary>
    public bool EndsWalk { get; protected set; }

    /// <summary>The name by which a file was found. If its newest name is gone, this one decides its parent and its limit.</summary>
    public (ulong Directory, NameLink Link)? FoundAs { get; set; }

    protected PermissionJob Job => job;

    protected SidMap Sids => Volume.Access.Sids;

    protected sealed override ChangeResult Run(MutationContext context)
    {
        if (!InodeRows.TryGet(context, id, out var inode)) return new ChangeResult { Status = FileStatus.Stale };

        if (FoundAs is var (directory, link)) NameRows.Repair(context, directory, link);
        var before = InodePermissions.Read(context, id.Number, inode);
        if (Decide(context, id.Number, inode, before) is not { } after) return new ChangeResult { Status = FileStatus.TooManyLinks };

        if (IsPrivate && inode.IsDirectory && after.Origin.IsOwn) Losers = new OwnLists(job, Sids).ForLosers(before, after);
        HasChanged = after != before;
        if (HasChanged)
        {
            after.Write(context, Volume, id.Number, ref inode);
            inode.Touch(context.ClockNanoseconds);
            InodeRows.Put(context, id.Number, inode);
            NotifyChange(context, id, inode, ChangedParts.Attributes | ChangedParts.Security);
        }

        return new ChangeResult { Status = FileStatus.Ok };
    }

    /// <summary>The permissions that the inode is to get. Null if the ACL would be too long.</summary>
    public virtual InodePermissions? Decide(IRowReader rows, ulong number, in Inode inode, InodePermissions before)
    {
        var (isTop, hasList) = (number == job.Top.Number, inode.Type != InodeType.SymbolicLink);
        var settled = hasList ? Settle(before, isTop) : before;
        var grants = hasList ? Choose(job.Grants, settled, number) : [];
        var owned = (job.Owner ?? (isTop && job.TakesTop ? 0 : (uint?)null)) is { } owner
            ? settled.GivenTo(owner, Sids, inode.IsDirectory)
            : Demote(settled, inode);
        if (!hasList) return owned;

        if (!isTop) grants = KeepListed(grants, rows, owned);

        // What had a descriptor has POSIX ACLs after a replacement.
        var edited = Edit(owned, grants, inode.IsDirectory);
        return job.Replaces ? edited?.With(isTop ? ListOrigin.Own : ListOrigin.Parent) : edited;
    }

    /// <summary>What is private stays with its owner, who may have no other right to it, unless that user is denied.</summary>
    protected InodePermissions Demote(InodePermissions permissions, in Inode inode) =>
        job.Demoted.Contains(permissions.Uid) && (!IsPrivate || job.Grants.Contains(new(Trustee.User(permissions.Uid), AccessLevel.None)))
            ? permissions.GivenTo(0, Sids, inode.IsDirectory)
            : permissions;

    /// <summary>Null if the ACL would be too long.</summary>
    protected InodePermissions? Edit(InodePermissions permissions, IReadOnlyList<Grant> grants, bool isDirectory)
    {
        if (grants.Count == 0 && !job.Replaces) return permissions;

        if (permissions.Descriptor is { } descriptor && !job.Replaces)
            return GrantEdits.Apply(descriptor, grants, Sids, isDirectory) is { } one ? permissions.With(one, Sids, isDirectory) : null;

        var lists = GrantEdits.Apply(permissions.ToAcls(Sids), grants, job.Replaces, permissions.Gid, isDirectory);
        return lists is null ? null : permissions.With(lists);
    }

    /// <summary>For what is private, only the grants that take access away.</summary>
    protected IReadOnlyList<Grant> Choose(IReadOnlyList<Grant> grants, InodePermissions permissions, ulong number)
    {
        if (job.Replaces || number == job.Top.Number) return grants;

        IsPrivate |= HasOwnList(permissions);
        if (!IsPrivate) return grants;

        var list = permissions.ToList(Sids);
        HasWithheld = grants.Any(grant => grant.Level > Grant.LevelOf(list.Find(grant.Trustee) ?? 0));
        return [.. grants.Where(grant => Narrows(grant, list))];
    }

    protected bool HasOwnList(InodePermissions permissions) => new OwnLists(job, Sids).Has(permissions);

    // An entry keeps wider ones from its trustee, so removing it may give more.
    private static bool Narrows(Grant grant, GrantList list) => grant.Level switch
    {
        AccessLevel.None => true,
        AccessLevel.Read => list.Find(grant.Trustee) is { } bits && Grant.LevelOf(bits) == AccessLevel.Write,
        null => list.Find(grant.Trustee) is > 0 and var bits
            && !list.Entries.Any(other => other.Trustee.Kind > grant.Trustee.Kind && Grant.LevelOf(other.Bits) > Grant.LevelOf(bits)),
        _ => false,
    };

    // A copied file has only a mode, so those on the list above use it as "everyone". They must not lose what that entry loses.
    private IReadOnlyList<Grant> KeepListed(IReadOnlyList<Grant> grants, IRowReader rows, InodePermissions permissions)
    {
        if (IsPrivate || job.Replaces || permissions.Descriptor is not null || !Names(Trustee.Everyone)) return grants;
        if (InodePermissions.Find(rows, job.Top.Number)?.ToList(Sids) is not { } above) return grants;

        return [.. grants, .. permissions.ToList(Sids).SpellOutEveryone(above).Where(kept => !Names(kept.Trustee))];

        bool Names(Trustee trustee) => grants.Any(grant => grant.Trustee == trustee);
    }

    // Stores whether it follows its parent, before the lists change and could no longer tell.
    private InodePermissions Settle(InodePermissions permissions, bool isTop)
    {
        if (!job.ChangesLists) return permissions;
        if (isTop) return permissions.With(ListOrigin.Own) with { Limit = job.Limit == ShareLimit.None ? permissions.Limit : job.Limit };
        if (job.Replaces) return permissions with { Limit = ShareLimit.None };
        if (permissions.Origin != ListOrigin.Undecided) return permissions;
        if (IsPrivate) return Losers?.Has(permissions) == true ? permissions.With(ListOrigin.Client) : permissions;

        return permissions.With(HasOwnList(permissions) ? ListOrigin.Client : ListOrigin.Parent);
    }
}
