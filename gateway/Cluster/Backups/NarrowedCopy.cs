using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.Cluster.Backups;

/// <summary>A copy of a volume at one point, with other permissions for some folders. Any thread, once it is served.</summary>
/// <remarks>Permissions are always read by their keys, so cursors show the rows of the copy.</remarks>
internal sealed class NarrowedCopy(IVolumeStore copy) : ReadOnlyStore(copy), IVolumeStore
{
    private readonly Dictionary<(byte Kind, ulong Inode), byte[]?> _rows = [];

    public bool IsCopy => true;

    public void Set(ulong number, Inode inode, InodePermissions permissions)
    {
        (inode.Uid, inode.Gid, inode.Mode, inode.Limit) = (permissions.Uid, permissions.Gid, (ushort)permissions.Mode, permissions.Limit);
        inode.Flags &= ~(InodeFlags.HasDescriptor | InodeFlags.HasPosixAcls);
        if (permissions.Descriptor is not null) inode.Flags |= InodeFlags.HasDescriptor;
        if (permissions.Lists is not null) inode.Flags |= InodeFlags.HasPosixAcls;

        var row = new byte[Inode.BytesMax];
        _rows[(RowKeys.InodePrefix, number)] = row[..inode.Write(row)];
        _rows[(RowKeys.DescriptorPrefix, number)] = permissions.ToRow();
    }

    /// <summary>Whether another store over the same copy has the same permissions.</summary>
    public bool NarrowsLike(IVolumeStore other) =>
        ((other as NarrowedCopy)?._rows ?? []) is var rows && rows.Count == _rows.Count
        && _rows.All(row => rows.TryGetValue(row.Key, out var value) && value.AsSpan().SequenceEqual(row.Value));

    public override IRowView OpenSnapshot() => new View(Present.OpenSnapshot(), _rows);

    private sealed class View(IRowView rows, Dictionary<(byte Kind, ulong Inode), byte[]?> replaced) : IRowView
    {
        public bool TryGet(ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value)
        {
            if (key.Length != RowKeys.OneNumberBytes || !replaced.TryGetValue((key[0], RowKeys.FirstNumber(key)), out var row))
                return rows.TryGet(key, out value);

            value = row;
            return row is not null;
        }

        public IRowCursor OpenCursor() => rows.OpenCursor();

        public void Dispose() => rows.Dispose();
    }
}
