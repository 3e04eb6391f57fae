using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Grants;

/// <summary>Everything about an inode that decides who may use it. It has at most one kind of ACL.</summary>
internal sealed record InodePermissions(uint Uid, uint Gid, uint Mode, PosixAcls? Lists = null, SecurityDescriptor? Descriptor = null)
{
    public static InodePermissions Read(IRowReader rows, ulong number, in Inode inode) => new(
        inode.Uid, inode.Gid, inode.Mode, (inode.Flags & InodeFlags.HasPosixAcls) != 0 ? PosixAclRows.Get(rows, number) : null,
        (inode.Flags & InodeFlags.HasDescriptor) == 0 ? null
        : SecurityDescriptor.TryParse(DescriptorRows.Get(rows, number), out var descriptor) ? descriptor
        : throw new InvalidDataException("A stored security descriptor is malformed."));

    /// <summary>Its POSIX ACLs, or the closest ones.</summary>
    public PosixAcls ToAcls(SidMap sids) => Lists
        ?? (Descriptor is null ? new PosixAcls(PosixAcl.OfMode(Mode), null) : PosixMapping.ToAcls(Descriptor, Uid, Gid, Mode, sids));

    public InodePermissions With(PosixAcls lists) =>
        new(Uid, Gid, (Mode & ~PosixAcl.ModeBits) | lists.Access.Mode, lists.AreMinimal ? null : lists);

    public InodePermissions With(SecurityDescriptor descriptor, SidMap sids, bool isDirectory)
    {
        var owned = DescriptorOwner.Of(descriptor, sids, Uid, Gid, isDirectory);
        return new(owned.Uid, owned.Gid, (Mode & (Permissions.SetUid | Permissions.SetGid)) | owned.Mode, null, descriptor);
    }

    /// <summary>Unlike chown, this keeps a Windows ACL.</summary>
    public InodePermissions GivenTo(uint uid, SidMap sids, bool isDirectory) =>
        Descriptor is null ? this with { Uid = uid } : With(Descriptor with { Owner = sids.OfUser(uid) }, sids, isDirectory);

    /// <summary>The caller writes the inode.</summary>
    public void Write(MutationContext rows, ulong number, ref Inode inode)
    {
        var isGiven = (inode.Uid, inode.Gid) != (Uid, Gid);
        (inode.Uid, inode.Gid, inode.Mode) = (Uid, Gid, (ushort)Mode);
        if (isGiven && !inode.IsDirectory) inode.Mode = Permissions.WithoutPrivileges(inode.Mode);
        if (Descriptor is not null) DescriptorRows.Put(rows, number, ref inode, Descriptor.ToBytes());
        else if (Lists is not null) PosixAclRows.Put(rows, number, ref inode, Lists);
        else DescriptorRows.Delete(rows, number, ref inode);
    }
}
