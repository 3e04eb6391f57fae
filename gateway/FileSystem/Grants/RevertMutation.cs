using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;

namespace Gateway.FileSystem.Grants;

/// <summary>
/// Gives one inode the permissions that it had, or the entries of some trustees. One that did not exist then inherits from its directory
/// again, unless it has its own ACL.
/// </summary>
/// <param name="earlier">Null if it did not exist.</param>
/// <param name="directory">Has its earlier permissions already.</param>
internal sealed class RevertMutation(VolumeContext volume, InodeId id, PermissionJob job, InodePermissions? earlier, ulong directory)
    : GrantMutation(volume, id, job)
{
    private const uint GroupAndOthers = 0x3F;
    private const uint SetId = Permissions.SetUid | Permissions.SetGid;

    public override InodePermissions? Decide(IRowReader rows, ulong number, in Inode inode, InodePermissions before)
    {
        // The content may have been replaced since, and must not get privileges.
        var old = earlier is null || inode.IsDirectory ? earlier : earlier with { Mode = earlier.Mode & (before.Mode | ~SetId) };
        if (old is not null && Job.Grants.Count == 0) return old;
        if (inode.Type == InodeType.SymbolicLink) return before;
        if (old is not null) return RevertEntries(number, inode, before, old);
        if (InodePermissions.Find(rows, directory) is not { } parent) return before;

        var inherited = Following.Reset(before, parent, Sids, inode.IsDirectory);
        var grants = Choose(FindGrants(inherited), before, number);
        if (Job.Grants.Count > 0) return Edit(Demote(before, inode), grants, inode.IsDirectory);

        HasWithheld = IsPrivate |= HasPrivateMode(before);
        return IsPrivate ? before : Demote(inherited, inode);
    }

    private static bool HasPrivateMode(InodePermissions of) => of.Descriptor is null && (of.Mode & GroupAndOthers) == 0;

    private InodePermissions? RevertEntries(ulong number, in Inode inode, InodePermissions before, InodePermissions old)
    {
        // What has got its own ACL since must not get the entries back, even if the lists differ in nothing else.
        IsPrivate |= number != Job.Top.Number && before.Origin.IsOwn && !HasOwnList(old);

        // The grants of this job are removals. So this asks whether nothing else has changed, except by a demotion.
        var owned = before.Uid == 0 && old.Uid != 0 ? before.GivenTo(old.Uid, Sids, inode.IsDirectory) : before;
        return !IsPrivate && WithoutEntries(old, inode.IsDirectory) == WithoutEntries(owned, inode.IsDirectory)
            ? old with { Limit = before.Limit }
            : Edit(before, Choose(FindGrants(old), before, number), inode.IsDirectory);
    }

    private InodePermissions? WithoutEntries(InodePermissions permissions, bool isDirectory) =>
        Edit(permissions with { Limit = ShareLimit.None }, Job.Grants, isDirectory)?.With(ListOrigin.Own);

    private List<Grant> FindGrants(InodePermissions source)
    {
        var list = source.ToList(Sids);
        return
        [
            .. from grant in Job.Grants
               let bits = list.Find(grant.Trustee)
               let isListed = bits > 0 || (bits == 0 && grant.Trustee.Kind == TrusteeKind.User)
               select grant with { Level = isListed ? Grant.LevelOf(bits.GetValueOrDefault()) : null },
        ];
    }
}
