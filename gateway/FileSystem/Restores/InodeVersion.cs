using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;

namespace Gateway.FileSystem.Restores;

/// <summary>The attributes of an inode, with its extended attributes, its ACL and its link target as rows.</summary>
internal sealed record InodeVersion(Inode Inode, IReadOnlyList<(byte Kind, byte[] Value)> Rows)
{
    /// <summary>The flags that show which kind of ACL row exists.</summary>
    public const InodeFlags AclFlags = InodeFlags.HasDescriptor | InodeFlags.HasPosixAcls;

    private const int OwnerBits = 0x1C0;

    public static IReadOnlyList<byte> Kinds { get; } = [RowKeys.ExtendedAttributesPrefix, RowKeys.DescriptorPrefix, RowKeys.TargetPrefix];

    public int RowBytes => Rows.Sum(row => row.Value.Length);

    public InodePermissions Permissions => InodePermissions.Parse(Inode, RowOf(RowKeys.DescriptorPrefix));

    /// <summary>Null if there is no such inode.</summary>
    public static InodeVersion? Read(IRowReader rows, ulong number)
    {
        if (!InodeRows.TryGet(rows, number, out var inode)) return null;

        var found = new List<(byte Kind, byte[] Value)>();
        if (inode.ExtendedAttributeBytes != 0) Add(RowKeys.ExtendedAttributesPrefix);
        if ((inode.Flags & AclFlags) != 0) Add(RowKeys.DescriptorPrefix);
        if (inode.Type == InodeType.SymbolicLink) Add(RowKeys.TargetPrefix);
        return new InodeVersion(inode, found);

        void Add(byte kind)
        {
            if (rows.TryGet(RowKeys.One(kind, number), out var value)) found.Add((kind, value.ToArray()));
        }
    }

    /// <summary>Empty if there is no row of the kind.</summary>
    public ReadOnlySpan<byte> RowOf(byte kind) => Rows.FirstOrDefault(row => row.Kind == kind).Value;

    public bool HasPermissionsOf(InodeVersion other) =>
        (Inode.Mode, Inode.Uid, Inode.Gid) == (other.Inode.Mode, other.Inode.Uid, other.Inode.Gid)
        && RowOf(RowKeys.DescriptorPrefix).SequenceEqual(other.RowOf(RowKeys.DescriptorPrefix));

    /// <summary>Ignores the access and change times. The write time of a directory is compared separately.</summary>
    public bool HasAttributesOf(InodeVersion other) =>
        HasPermissionsOf(other)
        && (Inode.Dos, Inode.BirthTime) == (other.Inode.Dos, other.Inode.BirthTime)
        && (Inode.IsDirectory || Inode.ModifyTime == other.Inode.ModifyTime)
        && RowOf(RowKeys.ExtendedAttributesPrefix).SequenceEqual(other.RowOf(RowKeys.ExtendedAttributesPrefix));

    /// <summary>The same inode with other permissions.</summary>
    public InodeVersion With(InodePermissions permissions)
    {
        var kind = permissions.Descriptor is not null ? InodeFlags.HasDescriptor
            : permissions.Lists is not null ? InodeFlags.HasPosixAcls : 0;
        var inode = Inode with { Uid = permissions.Uid, Gid = permissions.Gid, Mode = (ushort)permissions.Mode, Limit = permissions.Limit };
        var others = Rows.Where(one => one.Kind != RowKeys.DescriptorPrefix);
        return new(
            inode with { Flags = (Inode.Flags & ~AclFlags) | kind },
            permissions.ToRow() is { } row ? [.. others, (RowKeys.DescriptorPrefix, row)] : [.. others]);
    }

    /// <summary>The same inode, accessible only to its owner.</summary>
    public InodeVersion Closed() => new(
        Inode with { Mode = (ushort)(Inode.Mode & OwnerBits), Flags = Inode.Flags & ~AclFlags },
        [.. Rows.Where(row => row.Kind != RowKeys.DescriptorPrefix)]);
}
