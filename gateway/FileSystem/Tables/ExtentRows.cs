using System.Buffers;
using System.Buffers.Binary;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Tables;

/// <summary>
/// Changes the extents of a file inside a mutation and keeps the count of extents per slice, so that a slice is discarded exactly when its
/// last extent is removed.
/// </summary>
/// <remarks>A slice with one extent, by far the most common case, has no count row. An <c>S</c> row holds counts of two and more.</remarks>
internal static class ExtentRows
{
    /// <summary>The most extents that one mutation touches. Larger changes take several mutations.</summary>
    public const int ExtentsPerMutationMax = 2048;

    /// <summary>Up to this much inline data stays in a file's rows permanently. A file with more has a J row.</summary>
    public const int InlineKeptBytes = 512;

    /// <summary>The fewest adjacent extents that are merged.</summary>
    public const int MergedExtentsMin = 8;

    private const int InlineMarkBytes = 1 + 8;

    /// <summary>
    /// Version 1 has a time instead of the moment. A time cannot show which snapshots are older, because the clock may go back.
    /// </summary>
    private const byte InlineMarkVersion = 2;

    /// <summary>
    /// Collects up to <paramref name="max"/> extents that overlap <paramref name="from"/> to <paramref name="to"/>,
    /// in order.
    /// </summary>
    public static void Collect(IRowReader rows, ulong inode, long from, long to, int max, List<Extent> extents)
    {
        Span<byte> key = stackalloc byte[RowKeys.TwoNumbersBytes];
        using var cursor = rows.OpenCursor();
        for (var more = cursor.Seek(RowKeys.Extent(key, inode, from + 1)); more; more = cursor.MoveNext())
        {
            if (!RowKeys.HasPrefix(cursor.Key, RowKeys.ExtentPrefix, inode) || extents.Count == max) return;

            var extent = Extent.Read((long)RowKeys.SecondNumber(cursor.Key), cursor.Value);
            if (extent.Start >= to) return;
            extents.Add(extent);
        }
    }

    /// <summary>
    /// The first offset from <paramref name="from"/> on that is in a hole, or that is not; at most the size. It reads no extent beyond the
    /// one that decides.
    /// </summary>
    public static long Seek(IRowReader rows, ulong inode, long from, long size, bool findsHole)
    {
        Span<byte> key = stackalloc byte[RowKeys.TwoNumbersBytes];
        using var cursor = rows.OpenCursor();
        var more = from < size && cursor.Seek(RowKeys.Extent(key, inode, from + 1));
        for (; more && from < size && RowKeys.HasPrefix(cursor.Key, RowKeys.ExtentPrefix, inode); more = cursor.MoveNext())
        {
            var extent = Extent.Read((long)RowKeys.SecondNumber(cursor.Key), cursor.Value);
            if (!findsHole) return Math.Clamp(extent.Start, from, size);
            if (extent.Start > from) break;
            from = extent.End;
        }

        return findsHole ? Math.Min(from, size) : size;
    }

    /// <summary>
    /// Removes what overlaps the range, touching at most <paramref name="budget"/> extents, from the front. Returns
    /// where it stopped: <paramref name="to"/> when the range is free.
    /// </summary>
    public static long Clear(
        MutationContext rows, ulong number, ref Inode inode, long from, long to, ref int budget, List<Extent> scratch)
    {
        if (from >= to) return to;

        scratch.Clear();
        Collect(rows, number, from, to, budget + 1, scratch);
        var fate = scratch.Count > 0 ? ContentFate.Of(rows, number) : default;
        var (done, cutBytes, usedBefore) = (0, 0L, inode.Used);
        for (; done < scratch.Count && budget > 0; done++)
        {
            var extent = scratch[done];
            var isWhole = extent.Start >= from && extent.End <= to;

            // What remains of an inline extent is journaled again, so it costs by its size.
            budget -= extent.IsInline && !isWhole ? 1 + (extent.Length >> 10) : 1;
            cutBytes += isWhole ? Remove(rows, number, ref inode, extent, fate) : Carve(rows, number, ref inode, extent, from, to);
        }

        fate.Burst?.NoteRemoved(usedBefore - inode.Used);
        if (done > 0) NoteCut(rows, number, inode, cutBytes, clearsAll: from == 0 && to == long.MaxValue);
        return done < scratch.Count ? Math.Max(from, scratch[done].Start) : to;
    }

    /// <summary>Puts an extent into a free range. Its slice must be counted by <see cref="AddReferences"/>.</summary>
    public static void PutSlice(MutationContext rows, ulong number, ref Inode inode, in Extent extent)
    {
        inode.Used += extent.Length;
        PutSliceRow(rows, number, extent);
    }

    /// <summary>Puts bytes into a free range.</summary>
    public static void PutInline(
        MutationContext rows, ulong number, ref Inode inode, long start, ReadOnlySpan<byte> bytes)
    {
        if (inode.InlineBytes <= InlineKeptBytes && inode.InlineBytes + (ulong)bytes.Length > InlineKeptBytes)
            PutInlineMark(rows, number);
        inode.InlineBytes += (ulong)bytes.Length;
        inode.Used += bytes.Length;
        PutInlineRow(rows, number, start + bytes.Length, inode.DataVersion, bytes);
    }

    /// <summary>Counts new extents of a slice. <paramref name="first"/> is true when the slice had none before.</summary>
    public static void AddReferences(MutationContext rows, SliceRef slice, int extents, bool first)
    {
        Span<byte> key = stackalloc byte[RowKeys.TwoNumbersBytes];
        var sharedKey = RowKeys.SharedSlice(key, slice.Id);
        var held = 0;
        if (first) rows.Reference(slice);
        else held = CountOf(rows, sharedKey);
        if (held + extents > 1) PutCount(rows, sharedKey, held + extents);
    }

    /// <summary>Drops one reference to the slice; the last one discards it. True if the slice stays.</summary>
    private static bool Release(MutationContext rows, SliceRef slice, in ContentFate fate)
    {
        Span<byte> key = stackalloc byte[RowKeys.TwoNumbersBytes];
        var sharedKey = RowKeys.SharedSlice(key, slice.Id);
        var held = CountOf(rows, sharedKey);
        if (held == 1) rows.Discard(slice, fate.Release(slice.Id));
        else if (held == 2) rows.Delete(sharedKey);
        else PutCount(rows, sharedKey, held - 1);
        return held > 1;
    }

    /// <summary>
    /// Number of the moment in which the oldest inline extents of a file with a J row may have been written; 0 if that is not known.
    /// </summary>
    public static long InlineSince(IRowReader rows, ulong number)
    {
        Span<byte> key = stackalloc byte[RowKeys.OneNumberBytes];
        return rows.TryGet(RowKeys.One(key, RowKeys.InlinePrefix, number), out var row)
            && row.Length == InlineMarkBytes && row[0] == InlineMarkVersion
            ? BinaryPrimitives.ReadInt64LittleEndian(row[1..])
            : 0;
    }

    /// <summary>Records in history that an inline extent equals this part of a slice, which has the same bytes.</summary>
    public static void KeepOldValue(MutationContext rows, ulong number, in Extent extent, SliceRef slice, int offset, long since)
    {
        Span<byte> key = stackalloc byte[RowKeys.TwoNumbersBytes];
        Span<byte> row = stackalloc byte[Extent.SliceRowBytes];
        var moved = new Extent { End = extent.End, Length = extent.Length, Slice = slice, SliceOffset = offset };
        moved.WriteSlice(row);
        rows.KeepOldValue(RowKeys.Extent(key, number, extent.End), row, since);
    }

    /// <summary>Removes a whole extent. Returns its length if its slice stays, and otherwise 0.</summary>
    public static int Remove(MutationContext rows, ulong number, ref Inode inode, in Extent extent, in ContentFate fate)
    {
        Span<byte> key = stackalloc byte[RowKeys.TwoNumbersBytes];
        rows.Delete(RowKeys.Extent(key, number, extent.End));
        inode.Used -= extent.Length;
        if (!extent.IsInline) return Release(rows, extent.Slice, fate) ? extent.Length : 0;

        TakeInline(rows, number, ref inode, extent.Length);
        return 0;
    }

    public static bool TryGet(IRowReader rows, ulong number, long end, out Extent extent)
    {
        Span<byte> key = stackalloc byte[RowKeys.TwoNumbersBytes];
        var found = rows.TryGet(RowKeys.Extent(key, number, end), out var row);
        extent = found ? Extent.Read(end, row) : default;
        return found;
    }

    /// <summary>How many extents of all files refer to a slice that has any.</summary>
    public static int CountOf(IRowReader rows, SliceId slice) =>
        CountOf(rows, RowKeys.SharedSlice(stackalloc byte[RowKeys.TwoNumbersBytes], slice));

    private static void NoteCut(MutationContext rows, ulong number, in Inode inode, long cutBytes, bool clearsAll)
    {
        if (clearsAll || inode.Used == 0) Churn.Forget(rows, number);
        else if (cutBytes > 0) Churn.Add(rows, number, inode, cutBytes);
    }

    // Returns the bytes that it has cut from a slice.
    private static int Carve(
        MutationContext rows, ulong number, ref Inode inode, in Extent extent, long from, long to)
    {
        var left = (int)Math.Max(0, from - extent.Start);
        var right = (int)Math.Max(0, extent.End - to);
        if (extent.IsInline) CarveInline(rows, number, ref inode, extent, left, right);
        else CarveSlice(rows, number, extent, left, right);
        inode.Used -= extent.Length - left - right;
        return extent.IsInline ? 0 : extent.Length - left - right;
    }

    private static void CarveSlice(MutationContext rows, ulong number, in Extent extent, int left, int right)
    {
        Span<byte> key = stackalloc byte[RowKeys.TwoNumbersBytes];
        var rest = extent with { Length = right, SliceOffset = extent.SliceOffset + extent.Length - right };
        if (right == 0) rows.Delete(RowKeys.Extent(key, number, extent.End));
        else PutSliceRow(rows, number, rest);

        if (left > 0) PutSliceRow(rows, number, extent with { End = extent.Start + left, Length = left });
        if (left > 0 && right > 0) AddReferences(rows, extent.Slice, 1, first: false);
    }

    private static void CarveInline(
        MutationContext rows, ulong number, ref Inode inode, in Extent extent, int left, int right)
    {
        Span<byte> key = stackalloc byte[RowKeys.TwoNumbersBytes];
        var old = ArrayPool<byte>.Shared.Rent(extent.Length);
        rows.TryGet(RowKeys.Extent(key, number, extent.End), out var row);
        row[Extent.InlineHeadBytes..].CopyTo(old);

        if (right == 0) rows.Delete(RowKeys.Extent(key, number, extent.End));
        else PutInlineRow(rows, number, extent.End, extent.Stamp, old.AsSpan(extent.Length - right, right));
        if (left > 0) PutInlineRow(rows, number, extent.Start + left, extent.Stamp, old.AsSpan(0, left));

        ArrayPool<byte>.Shared.Return(old);
        TakeInline(rows, number, ref inode, extent.Length - left - right);
    }

    private static void PutSliceRow(MutationContext rows, ulong number, in Extent extent)
    {
        Span<byte> key = stackalloc byte[RowKeys.TwoNumbersBytes];
        Span<byte> row = stackalloc byte[Extent.SliceRowBytes];
        extent.WriteSlice(row);
        rows.Put(RowKeys.Extent(key, number, extent.End), row);
    }

    private static void PutInlineRow(
        MutationContext rows, ulong number, long end, ulong stamp, ReadOnlySpan<byte> bytes)
    {
        Span<byte> key = stackalloc byte[RowKeys.TwoNumbersBytes];
        var row = ArrayPool<byte>.Shared.Rent(Extent.InlineHeadBytes + bytes.Length);
        Extent.WriteInlineHead(row, stamp);
        bytes.CopyTo(row.AsSpan(Extent.InlineHeadBytes));
        rows.Put(RowKeys.Extent(key, number, end), row.AsSpan(0, Extent.InlineHeadBytes + bytes.Length));
        ArrayPool<byte>.Shared.Return(row);
    }

    private static void PutInlineMark(MutationContext rows, ulong number)
    {
        Span<byte> key = stackalloc byte[RowKeys.OneNumberBytes];
        Span<byte> row = stackalloc byte[InlineMarkBytes];
        row[0] = InlineMarkVersion;
        BinaryPrimitives.WriteInt64LittleEndian(row[1..], Moment.FindPresent(rows).Number);
        rows.Put(RowKeys.One(key, RowKeys.InlinePrefix, number), row);
    }

    private static void TakeInline(MutationContext rows, ulong number, ref Inode inode, int bytes)
    {
        var before = inode.InlineBytes;
        inode.InlineBytes -= (ulong)bytes;
        if (before <= InlineKeptBytes || inode.InlineBytes > InlineKeptBytes) return;

        Span<byte> key = stackalloc byte[RowKeys.OneNumberBytes];
        rows.Delete(RowKeys.One(key, RowKeys.InlinePrefix, number));
    }

    private static int CountOf(IRowReader rows, ReadOnlySpan<byte> sharedKey) =>
        rows.TryGet(sharedKey, out var row) ? BinaryPrimitives.ReadInt32LittleEndian(row) : 1;

    private static void PutCount(MutationContext rows, ReadOnlySpan<byte> sharedKey, int count)
    {
        Span<byte> row = stackalloc byte[4];
        BinaryPrimitives.WriteInt32LittleEndian(row, count);
        rows.Put(sharedKey, row);
    }
}
