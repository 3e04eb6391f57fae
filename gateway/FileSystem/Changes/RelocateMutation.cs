using Gateway.FileSystem.Tables;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Changes;

/// <summary>
/// Replaces extents by ranges of one new slice with the same bytes. Extents that changed since they were copied are
/// left alone. Attributes do not change.
/// </summary>
internal sealed class RelocateMutation(InodeId id, IReadOnlyList<RelocatedRun> runs, SliceRef slice) : Mutation
{
    private long _movedBytes;
    private long _cutBytes;

    /// <summary>It empties thin slices. That is no churn, or cleaning would never end.</summary>
    public bool IsCleaning { get; init; }

    /// <summary>The number of new extents that replaced old ones.</summary>
    public int Replaced { get; private set; }

    public override void Execute(MutationContext context)
    {
        (Replaced, _movedBytes, _cutBytes) = (0, 0, 0);
        if (context.Epoch != slice.Id.Epoch) return;

        var lives = InodeRows.TryGet(context, id, out var inode);
        var inlineBefore = inode.InlineBytes;
        if (lives)
        {
            foreach (var run in runs) Replace(context, ref inode, run);
        }

        if (Replaced > 0)
        {
            ExtentRows.AddReferences(context, slice, Replaced, first: true);
            InodeRows.Put(context, id.Number, inode);
            NoteChurn(context, inode, (long)(inlineBefore - inode.InlineBytes));
        }
        else
        {
            context.Reference(slice);
            context.Discard(slice);
        }
    }

    private void NoteChurn(MutationContext context, in Inode inode, long inlineBytes)
    {
        var unusedBytes = slice.Length - _movedBytes;
        if (unusedBytes == 0 && _movedBytes == inode.Used && Replaced == 1) Churn.Forget(context, id.Number);
        else if (IsCleaning) Churn.Add(context, id.Number, inode, unusedBytes);
        else Churn.Add(context, id.Number, inode, unusedBytes + _cutBytes, Churn.Earn(inlineBytes) - runs.Sum(run => run.SliceBytes));
    }

    /// <summary>
    /// Replaces the extents that are unchanged since they were copied. A range that was rewritten meanwhile splits the run.
    /// </summary>
    private void Replace(MutationContext context, ref Inode inode, RelocatedRun run)
    {
        for (var first = 0; first < run.Extents.Count;)
        {
            var count = 0;
            while (first + count < run.Extents.Count && IsUnchanged(context, run.Extents[first + count])) count++;
            if (IsWorth(run, first, count)) Replace(context, ref inode, run, first, count);
            first += count + 1;
        }
    }

    private bool IsUnchanged(MutationContext context, in Extent extent) =>
        ExtentRows.TryGet(context, id.Number, extent.End, out var present) && present == extent;

    /// <summary>A merge gains nothing by moving a single extent from one slice to another.</summary>
    private bool IsWorth(RelocatedRun run, int first, int count) =>
        count > 1 || (count == 1 && (IsCleaning || run.Extents[first].IsInline));

    private void Replace(MutationContext context, ref Inode inode, RelocatedRun run, int first, int count)
    {
        var (since, fate) = (ExtentRows.InlineSince(context, id.Number), ContentFate.Of(context, id.Number));
        var start = run.Extents[first].Start;
        var end = run.Extents[first + count - 1].End;
        for (var i = first; i < first + count; i++)
        {
            // History refers to the same bytes in the slice, so they are not stored twice.
            var extent = run.Extents[i];
            if (extent.IsInline && extent.Length > ExtentRows.InlineKeptBytes)
                ExtentRows.KeepOldValue(context, id.Number, extent, slice, run.SliceOffset + (int)(extent.Start - run.Start), since);
            _cutBytes += ExtentRows.Remove(context, id.Number, ref inode, extent, fate);
        }

        var moved = new Extent
        {
            End = end,
            Length = (int)(end - start),
            Slice = slice,
            SliceOffset = run.SliceOffset + (int)(start - run.Start),
        };
        ExtentRows.PutSlice(context, id.Number, ref inode, moved);
        _movedBytes += moved.Length;
        Replaced++;
    }
}

/// <summary>Adjacent extents that are merged into one.</summary>
internal sealed record RelocatedRun(IReadOnlyList<Extent> Extents, int SliceOffset)
{
    public long Start => Extents[0].Start;

    public int Bytes => (int)(Extents[^1].End - Start);

    /// <summary>Of the extents that are in slices already.</summary>
    public int SliceBytes => Extents.Sum(extent => extent.IsInline ? 0 : extent.Length);
}
