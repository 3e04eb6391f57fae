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

    private static bool HasDroppedSlice(IRowReader present, IRowReader past, ulong number) =>
        InodeRows.TryGet(past, number, out var inode) && inode.IsFile
        && FileExtents.SlicesBelow(past, number, inode.Size).Any(slice => DroppedSlices.Contains(present, slice.Id));
}
