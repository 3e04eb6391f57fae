using Gateway.FileSystem.Buffers;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Changes;

/// <summary>
/// Attaches written bytes to a file, replacing the content of their ranges. The bytes are fragments of a durable slice, or inline in the
/// rows. A write over very many extents takes several bounded runs.
/// </summary>
internal sealed class AttachMutation(VolumeContext volume, InodeId id, FragmentList fragments, Author author)
    : ContentMutation(volume.Authors, author)
{
    private const int InlineRowBytesMax = 32 << 10;

    private readonly List<Extent> _scratch = [];
    private int _next;
    private int _within;
    private bool _referenced;

    public InodeId Inode => id;

    public FragmentList Fragments => fragments;

    /// <summary>It leaves so many extents that they may be worth merging.</summary>
    public bool IsScattered => fragments.Count >= ExtentRows.MergedExtentsMin;

    /// <summary>The slice, or null when the bytes are <see cref="Inline"/>.</summary>
    public SliceRef? Slice { get; init; }

    public ReadOnlyMemory<byte> Inline { get; init; }

    /// <summary>
    /// The epoch in which the bytes were accepted. In a later epoch they are lost, and the write verifier has changed.
    /// </summary>
    public required ulong Epoch { get; init; }

    /// <summary>The time that clients have already seen for the write; 0 for the time of the mutation.</summary>
    public long Time { get; init; }

    /// <summary>With <see cref="Time"/>: the write time that clients have seen, unless it is <see cref="Kept"/>.</summary>
    public long WriteTime { get; init; }

    public bool ClearsPrivileges { get; init; }

    public KeptTimes Kept { get; init; }

    /// <summary>Other authors have written some of the bytes.</summary>
    public bool IsMixed { get; init; }

    public FileStatus Status { get; private set; }

    /// <summary>True when all fragments are part of the file, or the write has failed permanently.</summary>
    public bool Done { get; private set; }

    /// <summary>True when the space of an earlier truncation must be freed first.</summary>
    public bool MustReclaim { get; private set; }

    public InodeChange File { get; private set; }

    protected override void Run(MutationContext context)
    {
        MustReclaim = false;
        Status = FileStatus.Ok;
        if (context.Epoch != Epoch)
        {
            Status = FileStatus.Unavailable;
            Done = true;
            return;
        }

        if (!InodeRows.TryGet(context, id, out var inode) || !inode.IsFile)
        {
            Status = FileStatus.Stale;
            Done = true;
            Abandon(context);
            return;
        }

        if (_referenced && Slice is { } slice && !SystemRows.IsReferenced(context, slice.Id))
        {
            // Other writes have replaced everything that the earlier runs attached, so the nodes free the slice.
            Status = FileStatus.Unavailable;
            Done = true;
            return;
        }

        MustReclaim = (inode.Flags & InodeFlags.Cutting) != 0 && fragments.End > inode.Size;
        if (MustReclaim) return;

        var before = inode.Before();
        Authored?.NoteWrite(id.Number, inode, IsMixed);
        Attach(context, ref inode);
        File = new InodeChange(before, volume.View.Describe(id.Number, inode));
    }

    private void Attach(MutationContext context, ref Inode inode)
    {
        inode.DataVersion++;
        var budget = ExtentRows.ExtentsPerMutationMax;
        var put = 0;
        while (_next < fragments.Count && budget > 0) put += PutNext(context, ref inode, ref budget);

        if (Slice is { } slice && put > 0) Refer(context, inode, slice, put);

        Done = _next == fragments.Count;
        if (Time == 0) inode.StampContent(context.ClockNanoseconds, Kept);
        else Stamp(ref inode, context.ClockNanoseconds);
        if (ClearsPrivileges) inode.Mode = Permissions.WithoutPrivileges(inode.Mode);
        InodeRows.Put(context, id.Number, inode);
        if (inode.IsStream) StreamRows.TouchFile(context, inode, Kept);
    }

    private void Refer(MutationContext context, in Inode inode, SliceRef slice, int extents)
    {
        ExtentRows.AddReferences(context, slice, extents, first: !_referenced);
        if (_referenced) return;

        _referenced = true;
        if (IsScattered) Churn.Add(context, id.Number, inode, 0, Churn.Earn(slice.Length));
        if (!IsMixed) Authored?.NoteSlice(id.Number, slice);
    }

    private void Stamp(ref Inode inode, long clock)
    {
        if ((Kept & KeptTimes.Write) == 0) inode.ModifyTime = WriteTime;
        inode.Dos |= DosAttributes.Archive;
        var changed = RecordClock.IsAhead(inode.ChangeTime, clock) ? Time : Math.Max(inode.ChangeTime, Time);
        inode.StampChange(changed, (Kept & KeptTimes.Declared) != 0);
    }

    private int PutNext(MutationContext context, ref Inode inode, ref int budget)
    {
        var fragment = fragments[_next];
        var from = fragment.Start + _within;
        var to = fragment.End;
        budget--;
        if (from < inode.Size)
            to = ExtentRows.Clear(context, id.Number, ref inode, from, to, ref budget, _scratch);
        if (to == from) return 0;

        var offset = fragment.Offset + _within;
        var length = (int)(to - from);
        if (Slice is { } slice)
        {
            var extent = new Extent { End = to, Length = length, Slice = slice, SliceOffset = offset };
            ExtentRows.PutSlice(context, id.Number, ref inode, extent);
        }
        else
        {
            PutInline(context, ref inode, from, Inline.Span.Slice(offset, length));
        }

        inode.Size = Math.Max(inode.Size, to);
        Advance(length);
        return 1;
    }

    private void PutInline(MutationContext context, ref Inode inode, long start, ReadOnlySpan<byte> bytes)
    {
        for (; !bytes.IsEmpty; bytes = bytes[Math.Min(bytes.Length, InlineRowBytesMax)..])
        {
            var part = bytes[..Math.Min(bytes.Length, InlineRowBytesMax)];
            ExtentRows.PutInline(context, id.Number, ref inode, start, part);
            start += part.Length;
        }
    }

    private void Advance(int length)
    {
        _within += length;
        if (_within < fragments[_next].Length) return;

        _next++;
        _within = 0;
    }

    /// <summary>The file was deleted: discards the slice if no row has ever referred to it.</summary>
    private void Abandon(MutationContext context)
    {
        if (Slice is not { } slice || _referenced) return;

        _referenced = true;
        context.Reference(slice);
        context.Discard(slice);
    }
}
