using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Grants;

/// <summary>Gives one inode the permissions that it had. One that did not exist then inherits from its directory again.</summary>
/// <param name="earlier">Null if it did not exist.</param>
/// <param name="directory">Has its earlier permissions already.</param>
internal sealed class RevertMutation(VolumeContext volume, InodeId id, InodePermissions? earlier, ulong directory)
    : PermissionMutation(volume, id)
{
    private const uint GroupAndOthers = 0x3F;
    private const uint SetId = Permissions.SetUid | Permissions.SetGid;

    protected override InodePermissions? Decide(MutationContext context, ulong number, in Inode inode, InodePermissions before)
    {
        // The content may have been replaced since, and must not get privileges.
        if (earlier is not null) return inode.IsDirectory ? earlier : earlier with { Mode = earlier.Mode & (before.Mode | ~SetId) };
        if (inode.Type == InodeType.SymbolicLink || !InodeRows.TryGet(context, directory, out var parent)) return before;

        // What its owner has closed to all others stays closed.
        if (before.Descriptor is null && (before.Mode & GroupAndOthers) == 0) return before;

        var sids = Volume.Access.Sids;
        var creator = new SecurityToken(new Caller(inode.Uid, inode.Gid), sids);
        if (Inheritance.ForChild(Volume.Access.DescriptorOf(context, directory, parent), null, creator, inode.IsDirectory) is { } inherited)
            return before.With(inherited, sids, inode.IsDirectory);

        var list = Volume.Access.DefaultOf(context, directory, parent);
        var isExecutable = inode.IsDirectory || (before.Mode & (Permissions.Execute << 6)) != 0;
        var mode = (list?.Mode ?? parent.Mode) & (isExecutable ? PosixAcl.ModeBits : PosixAcl.ModeBits & ~Permissions.AnyExecute);
        return before.With(list is null ? new PosixAcls(PosixAcl.OfMode(mode), null) : PosixAcls.OfChild(list, mode, inode.IsDirectory));
    }
}
