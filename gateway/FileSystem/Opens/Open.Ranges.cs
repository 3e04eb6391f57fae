namespace Gateway.FileSystem.Opens;

public sealed partial class Open
{
    /// <summary>True when no lock of another open or protocol prevents reading the range.</summary>
    public bool MayRead(long offset, long length) => MayAccess(offset, length, writes: false);

    /// <summary>True when the range has no lock except exclusive ones of this open.</summary>
    public bool MayWrite(long offset, long length) => MayAccess(offset, length, writes: true);

    /// <summary>Makes a range read as zeros and frees its space. The size stays.</summary>
    public async ValueTask<FileStatus> ZeroRangeAsync(long start, long end, CancellationToken cancellation = default)
    {
        if (!MayWrite(start, end - start)) return FileStatus.LockConflict;

        _modified = true;
        await BreakReadersAsync();
        var status = await Tree.Ranges.ZeroAsync(Inode, start, end, Caller, DataAccess.CheckedAtOpen, cancellation);
        await BreakReadersAsync();
        return status;
    }

    /// <summary>
    /// Sets the space of the content (MS-FSA 2.1.5.15.1). Less than its size cuts the content. More is shown as allocated while the
    /// content is open, but is not reserved; NoSpace when there is not as much. Other clients lose their caches in any case.
    /// </summary>
    public async ValueTask<FileStatus> AllocateAsync(long bytes, CancellationToken cancellation = default)
    {
        var described = await Tree.Attributes.GetAsync(Inode, cancellation);
        if (described.Status != FileStatus.Ok) return described.Status;
        if (bytes < described.Attributes.Size)
            return await SetAttributesAsync(new AttributeChanges { Size = bytes }, cancellation);

        await BreakReadersAsync();
        var status = await Tree.Ranges.PreallocateAsync(Inode, bytes, Caller, DataAccess.CheckedAtOpen, cancellation);
        if (status == FileStatus.Ok) Content.ReservedBytes = bytes;
        return status;
    }

    /// <summary>The parts of a range that have data and are not holes.</summary>
    public ValueTask<AllocatedRangesResult> AllocatedRangesAsync(
        long start, long end, int rangesMax, CancellationToken cancellation = default) =>
        Tree.Ranges.ListAllocatedAsync(Inode, start, end, rangesMax, cancellation);

    /// <summary>
    /// Gives a range the content of a range of another file of the volume, which then share the stored data. Locks are not checked.
    /// </summary>
    public async ValueTask<FileStatus> CloneRangeAsync(
        Open source, long sourceOffset, long offset, long length, CancellationToken cancellation = default)
    {
        _modified = true;
        await BreakReadersAsync();
        var status = await Tree.Ranges.CloneAsync(
            source.Inode, sourceOffset, Inode, offset, length, Caller, DataAccess.CheckedAtOpen, cancellation);
        await BreakReadersAsync();
        return status;
    }
}
