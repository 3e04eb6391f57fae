using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;

namespace Gateway.FileSystem.History;

/// <summary>The current rows, in which deleted inodes still have their last inode and permissions.</summary>
/// <param name="present">The current rows.</param>
/// <param name="past">Has the last rows of inodes that were deleted by a version without tombstones.</param>
internal sealed class LatestRows(IRowReader present, IHistoryView? past) : IRowReader
{
    public IRowReader Present => present;

    public bool TryGet(ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value)
    {
        if (present.TryGet(key, out value)) return true;
        if (key[0] is not (RowKeys.InodePrefix or RowKeys.DescriptorPrefix)) return false;

        var number = RowKeys.FirstNumber(key);
        if (Tombstone.TryGet(present, number, out var tombstone))
        {
            value = key[0] == RowKeys.InodePrefix ? tombstone.InodeRow : tombstone.DescriptorRow;
            return !value.IsEmpty;
        }

        return past?.FindGone(RowKeys.One(RowKeys.InodePrefix, number), 1) is [var last] && past.TryGet(key, last.Gone - 1, out value);
    }

    public IRowCursor OpenCursor() => present.OpenCursor();

    /// <summary>The inode that has a name, or had it last. Null if that is not known.</summary>
    public ulong? FindHolder(ulong directory, ReadOnlySpan<byte> name) =>
        InodeRows.TryGetLink(present, directory, name, out var link) ? link.Inode : FormerNameRows.Find(present, directory, name)?.Inode;
}
