using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Grants;

/// <summary>Applies the grants and the owner of a job to one inode.</summary>
internal sealed class GrantMutation(VolumeContext volume, InodeId id, PermissionJob job) : PermissionMutation(volume, id)
{
    protected override InodePermissions? Decide(MutationContext context, ulong number, in Inode inode, InodePermissions before)
    {
        var (sids, owned) = (Volume.Access.Sids, before with { Uid = job.Owner ?? before.Uid });
        if (inode.Type == InodeType.SymbolicLink) return owned;

        var lists = Volume.Access.AclsOf(context, number, inode);
        var grants = Choose(new GrantList(lists.Access, inode.Gid), number, inode.Uid);
        if (before.Descriptor is { } descriptor && !job.Replaces)
        {
            if (job.Owner is { } owner) descriptor = descriptor with { Owner = sids.OfUser(owner) };
            var changed = grants.Count == 0 ? descriptor : GrantEdits.Apply(descriptor, grants, sids, inode.IsDirectory);
            return changed is null ? null : owned.With(changed, sids, inode.IsDirectory);
        }

        if (grants.Count == 0 && !job.Replaces) return owned;
        return GrantEdits.Apply(lists, grants, job.Replaces, inode.Gid, inode.IsDirectory) is { } edited ? owned.With(edited) : null;
    }

    private static bool Narrows(Grant grant, GrantList list) => grant.Level switch
    {
        AccessLevel.None => true,
        AccessLevel.Read => list.Find(grant.Trustee) is { } bits && Grant.LevelOf(bits) == AccessLevel.Write,
        null => list.Find(grant.Trustee) is > 0,
        _ => false,
    };

    private IReadOnlyList<Grant> Choose(GrantList list, ulong number, uint owner)
    {
        if (job.Replaces || number == job.Top.Number) return job.Grants;

        IsPrivate |= job.Readers.Any(reader => reader != Trustee.User(owner) && !list.Admits(reader) && !IsShutOut(reader, list));
        return IsPrivate ? [.. job.Grants.Where(grant => Narrows(grant, list))] : job.Grants;
    }

    // A job that was interrupted meets inodes from which it has removed a reader itself. They have all its grants.
    private bool IsShutOut(Trustee reader, GrantList list) => job.Grants.Any(grant => grant.Trustee == reader && grant.Bits == 0)
        && job.Grants.Where(grant => grant.Bits != 0).All(grant => list.Admits(grant.Trustee));
}
