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
internal sealed class CloneMutation(
    ChangeAuthors authors, Caller caller, InodeId source, long offset, InodeId target, long targetOffset, long length)
    : ContentMutation(authors, authors.Of(caller))
{
    /// <summary>Extents copied by one mutation. Each may have 32 KiB of inline bytes.</summary>
    private const int ExtentsMax = 512;

    private const int InlineBytesMax = 1 << 20;

    private readonly List<Extent> _scratch = [];
    private long _done;

    /// <summary>A clone that has begun must end, also if others have filled the volume meanwhile.</summary>
    public override bool FreesSpace => _done > 0;

    public InodeId Source => source;

    public (long From, long To) SourceRange => (offset, offset + length);

    public InodeId Target => target;

    public KeptTimes Kept { get; init; }

    /// <summary>As with a write, set-user-id and set-group-id do not survive.</summary>
    public bool ClearsPrivileges { get; init; }

    public FileStatus Status { get; private set; }

    public bool Done { get; private set; }

    /// <summary>True when the space of an earlier truncation of the target must be freed first.</summary>
    public bool MustReclaim { get; private set; }

    protected override void Run(MutationContext context)
    {
        MustReclaim = false;
        Status = Load(context, out var to);
        Done = Status != FileStatus.Ok;
        if (Done) return;

        MustReclaim = (to.Flags & InodeFlags.Cutting) != 0 && targetOffset + length > to.Size;
        if (MustReclaim) return;

        if (source != target)
        {
            ExclusionRows.Lift(context, source.Number);
            ExclusionRows.Lift(context, target.Number);
        }

        Authored?.NoteShared(source.Number);
        Authored?.NoteShared(target.Number);
        to.DataVersion++;
        var window = Window(context, out var extents);
        window = Clear(context, ref to, window);
        if (source == target)
        {
            // Clearing may have split an extent that lies in both ranges.
            extents.Clear();
            ExtentRows.Collect(context, source.Number, offset + _done, offset + _done + window, int.MaxValue, extents);
        }

        var unusedBytes = 0L;
        foreach (var extent in extents) unusedBytes += Copy(context, ref to, extent, offset + _done, offset + _done + window);
        if (unusedBytes > 0) Churn.Add(context, target.Number, to, unusedBytes);

        _done += window;
        Done = _done == length;
        to.Size = Math.Max(to.Size, targetOffset + _done);
        if (ClearsPrivileges) to.Mode = Permissions.WithoutPrivileges(to.Mode);
        to.StampContent(context.ClockNanoseconds, Kept);
        InodeRows.Put(context, target.Number, to);
        if (to.IsStream) StreamRows.TouchFile(context, to, Kept);
    }

    private FileStatus Load(MutationContext context, out Inode to)
    {
        to = default;
        if (!InodeRows.TryGet(context, source, out var from) || !InodeRows.TryGet(context, target, out to))
            return FileStatus.Stale;
        return from.IsFile && to.IsFile && offset + length <= from.Size ? FileStatus.Ok : FileStatus.InvalidArgument;
    }

    /// <summary>Returns how many bytes this run copies, and the extents of the source in that range.</summary>
    private long Window(MutationContext context, out List<Extent> extents)
    {
        extents = [];
        var from = offset + _done;
        var end = offset + length;
        ExtentRows.Collect(context, source.Number, from, end, ExtentsMax, extents);
        var inline = 0;
        for (var i = 0; i < extents.Count; i++)
        {
            if (extents[i].IsInline) inline += extents[i].Length;
            if (inline <= InlineBytesMax && (i + 1 < ExtentsMax)) continue;
            extents.RemoveRange(i + 1, extents.Count - i - 1);
            return Math.Min(extents[i].End, end) - from;
        }

        return end - from;
    }

    /// <summary>Frees the range in the target, up to the limit of one mutation. Returns how many bytes were freed.</summary>
    private long Clear(MutationContext context, ref Inode to, long window)
    {
        var budget = ExtentRows.ExtentsPerMutationMax;
        var from = targetOffset + _done;
        if (from >= to.Size) return window;
        return ExtentRows.Clear(context, target.Number, ref to, from, from + window, ref budget, _scratch) - from;
    }

    /// <summary>Returns how much of a thin slice the copy leaves out. That is waste once the source is gone, so it counts as cut.</summary>
    private int Copy(MutationContext context, ref Inode to, in Extent extent, long from, long end)
    {
        var start = Math.Max(extent.Start, from);
        end = Math.Min(extent.End, end);
        if (start >= end) return 0;

        var inside = (int)(start - extent.Start);
        var bytes = (int)(end - start);
        var at = targetOffset + (start - offset);
        if (extent.IsInline)
        {
            CopyInline(context, ref to, extent, inside, bytes, at);
            return 0;
        }

        var copied = extent with { End = at + bytes, Length = bytes, SliceOffset = extent.SliceOffset + inside };
        ExtentRows.PutSlice(context, target.Number, ref to, copied);
        ExtentRows.AddReferences(context, extent.Slice, 1, first: false);
        return copied.IsThin ? copied.Slice.Length - bytes : 0;
    }

    private void CopyInline(MutationContext context, ref Inode to, in Extent extent, int inside, int bytes, long at)
    {
        Span<byte> key = stackalloc byte[RowKeys.TwoNumbersBytes];
        if (!context.TryGet(RowKeys.Extent(key, source.Number, extent.End), out var row))
            throw new InvalidDataException("An extent to clone is missing.");

        // The row is valid only until the next change.
        var copy = ArrayPool<byte>.Shared.Rent(bytes);
        row.Slice(Extent.InlineHeadBytes + inside, bytes).CopyTo(copy);
        ExtentRows.PutInline(context, target.Number, ref to, at, copy.AsSpan(0, bytes));
        ArrayPool<byte>.Shared.Return(copy);
    }
}
