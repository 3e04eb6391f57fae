using Gateway.Replication.Rows;
using Gateway.Replication.Slices;

namespace Gateway.FileSystem.Tables;

/// <summary>Lists the slices of a file, a page of extents at a time.</summary>
internal static class FileExtents
{
    private const int PageExtents = 512;

    /// <summary>The slice of each extent of an inode and of its streams, so a slice may come several times.</summary>
    public static IEnumerable<SliceRef> SlicesOf(IRowReader rows, ulong number, Inode inode)
    {
        var own = inode.IsFile ? SlicesBelow(rows, number, inode.Size) : [];
        return (inode.Flags & InodeFlags.HasStreams) == 0
            ? own
            : own.Concat(StreamRows.List(rows, number).SelectMany(stream => SlicesBelow(rows, stream.Inode, long.MaxValue)));
    }

    /// <summary>The slice of each extent of one inode that begins below the size. The others were being truncated.</summary>
    public static IEnumerable<SliceRef> SlicesBelow(IRowReader rows, ulong number, long size)
    {
        var page = new List<Extent>();
        for (var from = 0L; from < size; from = page.Count < PageExtents ? size : page[^1].End)
        {
            page.Clear();
            ExtentRows.Collect(rows, number, from, size, PageExtents, page);
            foreach (var extent in page.Where(extent => !extent.IsInline)) yield return extent.Slice;
        }
    }
}
