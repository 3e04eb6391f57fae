using System.Buffers;
using Gateway.FileSystem.Authors;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Changes;

/// <summary>
/// Clones a range of one file into another file, or into the same one. Extents share their slices; inline bytes are copied. Each run
/// continues where the last one ended, up to the limits of one mutation.
/// </summary>
/// <remarks>The caller holds both files, and has reserved the quota and found the space for all runs.</remarks>
/// <param name="isResumed">It finishes an interrupted clone of this target, and does nothing if there is none.</param>
internal sealed class CloneMutation(ChangeAuthors authors, Author author, CloneRange range, bool isResumed = false)
    : ContentMutation(authors, author)
{
    /// <summary>Extents copied by one mutation. Each may have 32 KiB of inline bytes.</summary>
    private const int ExtentsMax = 512;

    private const int InlineBytesMax = 1 << 20;

    private readonly List<Extent> _scratch = [];

    /// <summary>What is left to copy.</summary>
    public CloneRange Range { get; private set; } = range;

    /// <summary>True once a run may have left a part of the clone in the target.</summary>
    public bool HasBegun { get; private set; }

    /// <summary>A clone that has begun must end, also if others have filled the volume meanwhile.</summary>
    public override bool FreesSpace => HasBegun || isResumed;

    public FileStatus Status { get; private set; }

    public bool Done { get; private set; }

    /// <summary>True when the space of an earlier truncation of the target must be freed first.</summary>
    public bool MustReclaim { get; private set; }

    private ulong Source => Range.Source.Number;

    private ulong Target => Range.Target.Number;

    protected override void Run(MutationContext context)
    {
        // After an unknown outcome, only the row says how far the clone has come.
        var stored = CloneRange.Find(context, Target);
        (Range, MustReclaim) = (stored ?? Range, false);
        Done = (isResumed && stored is null) || CopyPart(context);
        if (Done) stored?.Delete(context);
        if (Done || MustReclaim) return;

        // Authors are recorded once no older gateway can become the owner, which would change the files without finishing the clone.
        HasBegun = true;
        if (Authored is not null) Range.Put(context);
    }

    /// <summary>True if no further run is needed.</summary>
    private bool CopyPart(MutationContext context)
    {
        Status = Load(context, out var to);
        if (Status != FileStatus.Ok) return true;

        MustReclaim = (to.Flags & InodeFlags.Cutting) != 0 && Range.TargetOffset + Range.Length > to.Size;
        if (MustReclaim) return false;

        if (Source != Target)
        {
            ExclusionRows.Lift(context, Source);
            ExclusionRows.Lift(context, Target);
        }

        Authored?.NoteShared(Source);
        Authored?.NoteShared(Target);
        to.DataVersion++;
        var window = Window(context, out var extents);
        window = Clear(context, ref to, window);
        if (Source == Target)
        {
            // Clearing may have split an extent that lies in both ranges.
            extents.Clear();
            ExtentRows.Collect(context, Source, Range.Offset, Range.Offset + window, int.MaxValue, extents);
        }

        var unusedBytes = 0L;
        foreach (var extent in extents) unusedBytes += Copy(context, ref to, extent, Range.Offset, Range.Offset + window);
        if (unusedBytes > 0) Churn.Add(context, Target, to, unusedBytes);

        Range = Range.Skip(window);
        to.Size = Math.Max(to.Size, Range.TargetOffset);
        if (Range.ClearsPrivileges) to.Mode = Permissions.WithoutPrivileges(to.Mode);
        to.StampContent(context.ClockNanoseconds, Range.Kept);
        InodeRows.Put(context, Target, to);
        if (to.IsStream) StreamRows.TouchFile(context, to, Range.Kept);
        return Range.Length == 0;
    }

    private FileStatus Load(MutationContext context, out Inode to)
    {
        to = default;
        if (!InodeRows.TryGet(context, Range.Source, out var from) || !InodeRows.TryGet(context, Range.Target, out to))
            return FileStatus.Stale;
        return from.IsFile && to.IsFile && Range.End <= from.Size ? FileStatus.Ok : FileStatus.InvalidArgument;
    }

    /// <summary>Returns how many bytes this run copies, and the extents of the source in that range.</summary>
    private long Window(MutationContext context, out List<Extent> extents)
    {
        extents = [];
        ExtentRows.Collect(context, Source, Range.Offset, Range.End, ExtentsMax, extents);
        var inline = 0;
        for (var i = 0; i < extents.Count; i++)
        {
            if (extents[i].IsInline) inline += extents[i].Length;
            if (inline <= InlineBytesMax && (i + 1 < ExtentsMax)) continue;
            extents.RemoveRange(i + 1, extents.Count - i - 1);
            return Math.Min(extents[i].End, Range.End) - Range.Offset;
        }

        return Range.Length;
    }

    /// <summary>Frees the range in the target, up to the limit of one mutation. Returns how many bytes were freed.</summary>
    private long Clear(MutationContext context, ref Inode to, long window)
    {
        var budget = ExtentRows.ExtentsPerMutationMax;
        var from = Range.TargetOffset;
        if (from >= to.Size) return window;
        return ExtentRows.Clear(context, Target, ref to, from, from + window, ref budget, _scratch) - from;
    }

    /// <summary>Returns how much of a thin slice the copy leaves out. That is waste once the source is gone, so it counts as cut.</summary>
    private int Copy(MutationContext context, ref Inode to, in Extent extent, long from, long end)
    {
        var start = Math.Max(extent.Start, from);
        end = Math.Min(extent.End, end);
        if (start >= end) return 0;

        var inside = (int)(start - extent.Start);
        var bytes = (int)(end - start);
        var at = Range.TargetOffset + (start - Range.Offset);
        if (extent.IsInline)
        {
            CopyInline(context, ref to, extent, inside, bytes, at);
            return 0;
        }

        var copied = extent with { End = at + bytes, Length = bytes, SliceOffset = extent.SliceOffset + inside };
        ExtentRows.PutSlice(context, Target, ref to, copied);
        ExtentRows.AddReferences(context, extent.Slice, 1, first: false);
        return copied.IsThin ? copied.Slice.Length - bytes : 0;
    }

    private void CopyInline(MutationContext context, ref Inode to, in Extent extent, int inside, int bytes, long at)
    {
        Span<byte> key = stackalloc byte[RowKeys.TwoNumbersBytes];
        if (!context.TryGet(RowKeys.Extent(key, Source, extent.End), out var row))
            throw new InvalidDataException("An extent to clone is missing.");

        // The row is valid only until the next change.
        var copy = ArrayPool<byte>.Shared.Rent(bytes);
        row.Slice(Extent.InlineHeadBytes + inside, bytes).CopyTo(copy);
        ExtentRows.PutInline(context, Target, ref to, at, copy.AsSpan(0, bytes));
        ArrayPool<byte>.Shared.Return(copy);
    }
}
