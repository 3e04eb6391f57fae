using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Store.History;

namespace Gateway.FileSystem.History;

/// <summary>Finds the earlier versions of files whose content the history has given up, wholly or in part (ADR 70).</summary>
internal static class DroppedVersions
{
    /// <param name="present">The present rows.</param>
    /// <param name="past">The rows that show the version.</param>
    public static bool Contains(IRowReader present, IRowReader past, ulong file) =>
        DroppedSlices.Exist(present)
        && StreamRows.List(past, file).Select(stream => stream.Inode).Prepend(file).Any(inode => HasDroppedSlice(present, past, inode));

    // Extents beyond the size were being truncated.
    private static bool HasDroppedSlice(IRowReader present, IRowReader past, ulong number)
    {
        if (!InodeRows.TryGet(past, number, out var inode) || !inode.IsFile) return false;

        using var cursor = past.OpenCursor();
        var more = cursor.Seek(RowKeys.One(RowKeys.ExtentPrefix, number));
        for (; more && RowKeys.HasPrefix(cursor.Key, RowKeys.ExtentPrefix, number); more = cursor.MoveNext())
        {
            var extent = Extent.Read((long)RowKeys.SecondNumber(cursor.Key), cursor.Value);
            if (extent.Start < inode.Size && !extent.IsInline && DroppedSlices.Contains(present, extent.Slice.Id)) return true;
        }

        return false;
    }
}
