using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Data;

/// <summary>
/// The part of a file that goes into one new slice: runs of adjacent extents, <paramref name="Bytes"/> in total. <paramref name="Next"/> is
/// where the next pass begins, 0 at the end of the file.
/// </summary>
internal readonly record struct SettlePass(IReadOnlyList<RelocatedRun> Runs, int Bytes, long Next)
{
    /// <summary>The fewest adjacent extents that are merged.</summary>
    public const int MergedExtentsMin = 8;

    private const int ExtentsMax = 1024;

    /// <summary>Extents below this may be merged with their neighbours.</summary>
    private const int SmallExtentBytes = 256 << 10;

    /// <summary>
    /// A run is merged when its extents are smaller than this on average. The gain for later reads grows with the number of extents; the
    /// cost is reading and writing the whole run.
    /// </summary>
    private const int MergedMeanBytesMax = 64 << 10;

    /// <summary>Chooses runs from an offset on, copying inline bytes while the snapshot is open.</summary>
    /// <param name="merges">True to merge small extents of slices too. Otherwise only inline data moves.</param>
    public static SettlePass Plan(IVolumeStore store, InodeId inode, long from, bool merges, byte[] bytes)
    {
        using var rows = store.OpenSnapshot();
        if (!InodeRows.TryGet(rows, inode, out _)) return new SettlePass([], 0, 0);

        var extents = new List<Extent>();
        ExtentRows.Collect(rows, inode.Number, from, long.MaxValue, ExtentsMax, extents);
        var next = extents.Count == ExtentsMax ? extents[^1].End : 0;
        var runs = new List<RelocatedRun>();
        var filled = 0;
        for (var i = 0; i < extents.Count;)
        {
            var space = SliceLimits.BytesMax - filled;
            var count = merges ? MergedAt(extents, i, space) : 0;
            if (count == 0) count = InlineAt(extents, i, space);
            if (count == 0)
            {
                // The slice is full: the next pass begins here.
                if (extents[i].IsInline) return new SettlePass(runs, filled, extents[i].Start);
                i++;
                continue;
            }

            var run = extents.GetRange(i, count);
            i += count;
            runs.Add(new RelocatedRun(run, filled));
            foreach (var extent in run)
            {
                if (extent.IsInline) CopyInline(rows, inode.Number, extent, bytes.AsSpan(filled));
                filled += extent.Length;
            }
        }

        return new SettlePass(runs, filled, next);
    }

    /// <summary>Number of neighbouring small extents from an index on that are worth merging, or 0.</summary>
    private static int MergedAt(List<Extent> extents, int first, int space)
    {
        var bytes = 0;
        var count = 0;
        for (var i = first; i < extents.Count && extents[i].Length < SmallExtentBytes; i++)
        {
            if ((i > first && extents[i].Start != extents[i - 1].End) || bytes + extents[i].Length > space) break;
            bytes += extents[i].Length;
            count++;
        }

        return count >= MergedExtentsMin && bytes / count < MergedMeanBytesMax ? count : 0;
    }

    /// <summary>Number of neighbouring inline extents from an index on that fit.</summary>
    private static int InlineAt(List<Extent> extents, int first, int space)
    {
        var count = 0;
        for (var i = first; i < extents.Count && extents[i].IsInline && extents[i].Length <= space; i++)
        {
            if (i > first && extents[i].Start != extents[i - 1].End) break;
            space -= extents[i].Length;
            count++;
        }

        return count;
    }

    private static void CopyInline(IRowReader rows, ulong inode, in Extent extent, Span<byte> destination)
    {
        Span<byte> key = stackalloc byte[RowKeys.TwoNumbersBytes];
        rows.TryGet(RowKeys.Extent(key, inode, extent.End), out var row);
        row[Extent.InlineHeadBytes..].CopyTo(destination);
    }
}
