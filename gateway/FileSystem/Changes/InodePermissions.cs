using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Changes;

/// <summary>Everything about an inode that decides who may use it. It has at most one kind of ACL.</summary>
internal sealed record InodePermissions(uint Uid, uint Gid, uint Mode, PosixAcls? Lists = null, SecurityDescriptor? Descriptor = null)
{
    public ShareLimit Limit { get; init; }

    public ListOrigin Origin => Descriptor?.Origin ?? Lists?.Origin ?? ListOrigin.Undecided;

    public static InodePermissions Read(IRowReader rows, ulong number, in Inode inode)
    {
        Span<byte> key = stackalloc byte[RowKeys.OneNumberBytes];
        scoped ReadOnlySpan<byte> row = default;
        if (inode.HasAcl) rows.TryGet(RowKeys.One(key, RowKeys.DescriptorPrefix, number), out row);
        return Parse(inode, row);
    }

    /// <summary>Null if there is no such inode.</summary>
    public static InodePermissions? Find(IRowReader rows, ulong number) =>
        InodeRows.TryGet(rows, number, out var inode) ? Read(rows, number, inode) : null;

    /// <param name="row">That of the ACL, if the inode has one.</param>
    public static InodePermissions Parse(in Inode inode, ReadOnlySpan<byte> row) => new(
        inode.Uid, inode.Gid, inode.Mode, (inode.Flags & InodeFlags.HasPosixAcls) != 0 ? PosixAclRows.Read(row) : null,
        (inode.Flags & InodeFlags.HasDescriptor) == 0 ? null
        : SecurityDescriptor.TryParse(DescriptorRows.Read(row), out var descriptor) ? descriptor
        : throw new InvalidDataException("A stored security descriptor is malformed."))
    {
        Limit = inode.Limit,
    };

    /// <summary>Its POSIX ACLs, or the closest ones.</summary>
    public PosixAcls ToAcls(SidMap sids) => Lists
        ?? (Descriptor is null ? new PosixAcls(PosixAcl.OfMode(Mode), null) : PosixMapping.ToAcls(Descriptor, Uid, Gid, Mode, sids));

    public GrantList ToList(SidMap sids) => new(ToAcls(sids).Access, Gid);

    /// <summary>Its descriptor, or the equivalent one.</summary>
    public SecurityDescriptor ToDescriptor(SidMap sids, bool isDirectory) =>
        Descriptor ?? PosixMapping.ToDescriptor(ToAcls(sids), Uid, Gid, (Mode & Permissions.Sticky) != 0, isDirectory, sids);

    /// <summary>The rwx bits that these permissions alone give to a user.</summary>
    public Func<Caller, uint> ToCheck(SidMap sids, bool isDirectory)
    {
        var descriptor = ToDescriptor(sids, isDirectory);
        return caller => ModeMapping.Bits(AccessCheck.Granted(descriptor, SecurityToken.Of(caller, sids)));
    }

    public InodePermissions With(PosixAcls lists) =>
        this with { Mode = (Mode & ~PosixAcl.ModeBits) | lists.Access.Mode, Lists = lists.AreMinimal ? null : lists, Descriptor = null };

    public InodePermissions With(SecurityDescriptor descriptor, SidMap sids, bool isDirectory)
    {
        var owned = DescriptorOwner.Of(descriptor, sids, Uid, Gid, isDirectory);
        var mode = (Mode & (Permissions.SetUid | Permissions.SetGid)) | owned.Mode;
        return new(owned.Uid, owned.Gid, mode, null, descriptor) { Limit = Limit };
    }

    /// <summary>The rights stay. A descriptor can only become its own ACL: whether it follows is told by its entries.</summary>
    public InodePermissions With(ListOrigin origin) =>
        Descriptor is null ? With((Lists ?? new PosixAcls(PosixAcl.OfMode(Mode), null)) with { Origin = origin })
        : origin.IsOwn ? this with { Descriptor = Descriptor.Protect() }
        : this;

    /// <summary>Unlike chown, this keeps a Windows ACL.</summary>
    public InodePermissions GivenTo(uint uid, SidMap sids, bool isDirectory) =>
        Descriptor is null ? this with { Uid = uid } : With(Descriptor with { Owner = sids.OfUser(uid) }, sids, isDirectory);

    /// <summary>The row of the ACL; null if there is none.</summary>
    public byte[]? ToRow() => Descriptor is not null ? DescriptorRows.ToRow(Descriptor.ToBytes())
        : Lists is not null ? PosixAclRows.ToRow(Lists)
        : null;

    /// <summary>The caller writes the inode.</summary>
    public void Write(MutationContext rows, VolumeContext volume, ulong number, ref Inode inode)
    {
        var isGiven = (inode.Uid, inode.Gid) != (Uid, Gid);
        (inode.Uid, inode.Gid, inode.Mode) = (Uid, Gid, (ushort)Mode);
        if (isGiven && !inode.IsDirectory) inode.Mode = Permissions.WithoutPrivileges(inode.Mode);
        if (Descriptor is not null) DescriptorRows.Put(rows, number, ref inode, Descriptor.ToBytes());
        else if (Lists is not null) PosixAclRows.Put(rows, number, ref inode, Lists);
        else DescriptorRows.Delete(rows, number, ref inode);
        if (inode.Limit == Limit) return;

        inode.Limit = Limit;
        volume.Limits.NoteChange(rows);
    }
}
