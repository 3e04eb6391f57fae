using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;

namespace Gateway.FileSystem.Grants;

/// <summary>
/// Gives one inode the permissions that it had, or the entries of some trustees. One that did not exist then inherits from its directory
/// again, unless it is private.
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

        if (old is not null)
        {
            // The grants of this job are removals. So this asks whether nothing else has changed, except by a demotion.
            var owned = before.Uid == 0 && old.Uid != 0 ? before.GivenTo(old.Uid, Volume.Access.Sids, inode.IsDirectory) : before;
            return Edit(old, Job.Grants, inode.IsDirectory) == Edit(owned, Job.Grants, inode.IsDirectory)
                ? old
                : Edit(before, Choose(FindGrants(old), before, number), inode.IsDirectory);
        }

        if (!InodeRows.TryGet(rows, directory, out var parent)) return before;

        var inherited = Inherit(rows, parent, inode, before);
        var grants = Choose(FindGrants(inherited), before, number);
        if (Job.Grants.Count > 0) return Edit(Demote(before, inode), grants, inode.IsDirectory);

        HasWithheld = IsPrivate |= before.Descriptor is null && (before.Mode & GroupAndOthers) == 0;
        return IsPrivate ? before : Demote(inherited, inode);
    }

    private List<Grant> FindGrants(InodePermissions source)
    {
        var list = new GrantList(source.ToAcls(Volume.Access.Sids).Access, source.Gid);
        return
        [
            .. from grant in Job.Grants
               let bits = list.Find(grant.Trustee)
               let isListed = bits > 0 || (bits == 0 && grant.Trustee.Kind == TrusteeKind.User)
               select grant with { Level = isListed ? Grant.LevelOf(bits.GetValueOrDefault()) : null },
        ];
    }

    private InodePermissions Inherit(IRowReader rows, in Inode parent, in Inode inode, InodePermissions before)
    {
        var sids = Volume.Access.Sids;
        var creator = new SecurityToken(new Caller(inode.Uid, inode.Gid), sids);
        if (Inheritance.ForChild(Volume.Access.DescriptorOf(rows, directory, parent), null, creator, inode.IsDirectory) is { } inherited)
            return before.With(inherited, sids, inode.IsDirectory);

        var list = Volume.Access.DefaultOf(rows, directory, parent);
        var isExecutable = inode.IsDirectory || (before.Mode & (Permissions.Execute << 6)) != 0;
        var mode = (list?.Mode ?? parent.Mode) & (isExecutable ? PosixAcl.ModeBits : PosixAcl.ModeBits & ~Permissions.AnyExecute);
        return before.With(list is null ? new PosixAcls(PosixAcl.OfMode(mode), null) : PosixAcls.OfChild(list, mode, inode.IsDirectory));
    }
}
