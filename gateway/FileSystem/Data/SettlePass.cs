using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Tables;
using Gateway.Replication;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Data;

/// <summary>
/// The part of a file that goes into one new slice: runs of adjacent extents. <paramref name="Buffer"/> has the inline bytes in their
/// places. <paramref name="Next"/> is where the next pass begins, 0 at the end of the file.
/// </summary>
internal readonly record struct SettlePass(IReadOnlyList<RelocatedRun> Runs, byte[] Buffer, long Next)
{
    private const int ExtentsMax = Relocation.ExtentsMax;

    /// <summary>Extents below this may be merged with their neighbours.</summary>
    private const int SmallExtentBytes = 256 << 10;

    /// <summary>
    /// A run is merged when its extents are smaller than this on average. The gain for later reads grows with the number of extents; the
    /// cost is reading and writing the whole run.
    /// </summary>
    private const int MergedMeanBytesMax = 64 << 10;

    /// <summary>What the small writes to a file have earned.</summary>
    public static MergeBudget FindBudget(IVolumeStore store, InodeId id, FileRegions ranges, CancellationToken cancellation)
    {
        long bytes;
        using (var rows = store.OpenSnapshot())
        {
            if (!InodeRows.TryGet(rows, id, out var inode)) return new MergeBudget(0);

            bytes = Churn.FindMergeBytes(rows, id.Number, inode);
            if (bytes >= inode.Used) return new MergeBudget(bytes);
        }

        var budget = new MergeBudget(bytes);
        foreach (var page in ranges.ReadPages(store, id.Number, cancellation))
        {
            for (int at = 0, count; at < page.Count; at += Math.Max(1, count))
            {
                count = MergedAt(page, at, SliceLimits.BytesMax);
                if (count > 0) budget.Reserve(new RelocatedRun(page.GetRange(at, count), 0));
            }
        }

        return budget;
    }

    /// <summary>Chooses runs from an offset on, copying inline bytes while the snapshot is open.</summary>
    /// <param name="budget">For merging small extents of slices. Without it, only inline data moves.</param>
    /// <param name="buffers">The caller returns the buffer to it.</param>
    public static SettlePass Plan(IVolumeStore store, InodeId inode, FileRegions ranges, long from, MergeBudget? budget, BufferPool buffers)
    {
        using var rows = store.OpenSnapshot();
        var extents = InodeRows.TryGet(rows, inode, out _) ? ranges.ReadPage(rows, inode.Number, from) : [];
        var (runs, next) = Choose(extents, budget);
        var (buffer, filled) = (buffers.Rent(runs.Sum(run => run.Bytes)), 0);
        foreach (var extent in runs.SelectMany(run => run.Extents))
        {
            if (extent.IsInline) CopyInline(rows, inode.Number, extent, buffer.AsSpan(filled));
            filled += extent.Length;
        }

        return new SettlePass(runs, buffer, next);
    }

    private static (List<RelocatedRun> Runs, long Next) Choose(List<Extent> extents, MergeBudget? budget)
    {
        var runs = new List<RelocatedRun>();
        var (filled, nextTry) = (0, 0);
        for (var i = 0; i < extents.Count;)
        {
            var space = SliceLimits.BytesMax - filled;
            var count = budget is null || i < nextTry ? 0 : AffordedAt(extents, i, space, budget, ref nextTry);
            if (count == 0) count = InlineAt(extents, i, space);
            if (count == 0)
            {
                // The slice is full: the next pass begins here.
                if (extents[i].IsInline || budget is not null && space < SmallExtentBytes) return (runs, extents[i].Start);
                i++;
                continue;
            }

            runs.Add(new RelocatedRun(extents.GetRange(i, count), filled));
            (i, filled) = (i + count, filled + runs[^1].Bytes);
        }

        return (runs, extents.Count == ExtentsMax ? extents[^1].End : 0);
    }

    /// <param name="nextTry">Of a run that costs too much, shorter and shorter ends are tried.</param>
    private static int AffordedAt(List<Extent> extents, int first, int space, MergeBudget budget, ref int nextTry)
    {
        var count = MergedAt(extents, first, space);
        if (count == 0 || budget.TryTake(new RelocatedRun(extents.GetRange(first, count), 0))) return count;

        nextTry = first + count / ExtentRows.MergedExtentsMin;
        return 0;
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

        return count >= ExtentRows.MergedExtentsMin && bytes / count < MergedMeanBytesMax ? count : 0;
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
