using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Data;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Services;

/// <summary>Ranges of files: holes, content that files share, and the space that files take. Thread-safe.</summary>
public sealed class FileRanges
{
    private readonly IVolumeStore _store;
    private readonly FileContent _content;
    private readonly AttributeTable _attributes;
    private readonly MutationRunner _mutations;

    internal FileRanges(IVolumeStore store, FileContent content, AttributeTable attributes, MutationRunner mutations)
    {
        Interrupted = new InterruptedClones(store, content, mutations);
        _store = store;
        _content = content;
        _attributes = attributes;
        _mutations = mutations;
    }

    internal InterruptedClones Interrupted { get; }

    private VolumeContext Volume => _mutations.Volume;

    /// <summary>Makes a range of a file read as zeros and frees its space. The size does not change.</summary>
    public async ValueTask<FileStatus> ZeroAsync(
        InodeId inode, long start, long end, Caller caller, DataAccess access, CancellationToken cancellation = default)
    {
        if (start < 0 || end < start) return FileStatus.InvalidArgument;
        var status = _content.Writer.Check(inode, start, 0, caller, access, out _, out _);
        if (status != FileStatus.Ok || start == end) return status;

        var zero = new ZeroMutation(Volume.Authors, caller, inode, start, end)
        {
            Kept = caller.KeptTimes,
            ClearsPrivileges = !caller.IsRoot,
        };
        return await ChangeAsync(inode, null, caller, _ => _content.Changes.ZeroAsync(zero), cancellation);
    }

    /// <summary>
    /// The parts of a range that take space, at most <paramref name="max"/> of them. What lies between them reads as zeros.
    /// Written data is made durable first.
    /// </summary>
    public ValueTask<AllocatedRangesResult> ListAllocatedAsync(
        InodeId id, long start, long end, int max, CancellationToken cancellation = default) =>
        start < 0 || end < start || max <= 0
            ? new(new AllocatedRangesResult(FileStatus.InvalidArgument, [], false))
            : ReadExtentsAsync(
                id, (rows, size) => ListAllocated(rows, id.Number, start, Math.Min(end, size), max),
                status => new AllocatedRangesResult(status, [], false), cancellation);

    /// <summary>
    /// The first offset from <paramref name="start"/> on that is in a hole, or that is not; the size if there is none. Written data is made
    /// durable first.
    /// </summary>
    public ValueTask<(FileStatus Status, long Offset, long Size)> SeekAsync(
        InodeId id, long start, bool findsHole, CancellationToken cancellation = default) =>
        ReadExtentsAsync(
            id, (rows, size) => (FileStatus.Ok, ExtentRows.Seek(rows, id.Number, start, size, findsHole), size),
            status => (status, 0L, 0L), cancellation);

    /// <summary>
    /// Clones a range of the source into the target, without copying slices. The range must lie inside the source. Both may be in one file
    /// if they do not overlap. The target gets one instant of the source. It stays as it was after any status but Ok and Unavailable.
    /// After Unavailable, it either stays as it was or gets the whole clone.
    /// </summary>
    /// <param name="length">Null for all that follows the offset at that instant.</param>
    public async ValueTask<FileStatus> CloneAsync(
        InodeId source, long offset, InodeId target, long targetOffset, long? length, Caller caller, DataAccess access,
        CancellationToken cancellation = default)
    {
        var status = CheckClone(offset, targetOffset, length ?? 0, source == target);
        if (status == FileStatus.Ok) status = _content.Writer.Check(target, targetOffset, 0, caller, access, out _, out _);
        if (status != FileStatus.Ok || length == 0) return status;

        var range = new CloneRange(source, offset, target, targetOffset, length ?? 0, caller.KeptTimes, !caller.IsRoot);
        try
        {
            return await ChangeAsync(
                target, source, caller, files => CloneHeldAsync(range, isToEnd: length is null, files, caller, cancellation), cancellation);
        }
        finally
        {
            await _mutations.EndUnnamedAsync(source);
        }
    }

    /// <inheritdoc cref="IVolumeStore.HasSpaceAsync"/>
    public ValueTask<bool> HasSpaceAsync(long bytes, in Caller caller, CancellationToken cancellation = default) =>
        _store.HasSpaceAsync(bytes, Volume.Authors.Of(caller), cancellation);

    /// <summary>
    /// Sets the allocation size (MS-FSA 2.1.5.14.1). Less than the size truncates the file. More is not reserved, but the status is NoSpace
    /// when that much is not free, and QuotaExceeded when a quota does not allow it.
    /// </summary>
    public async ValueTask<FileStatus> PreallocateAsync(
        InodeId id, long bytes, Caller caller, DataAccess access, CancellationToken cancellation = default)
    {
        if (bytes < 0) return FileStatus.InvalidArgument;
        var status = _content.Writer.Check(id, 0, 0, caller, access, out var inode, out _);
        if (status != FileStatus.Ok) return status;
        if (bytes >= inode.Size)
        {
            if (!await HasSpaceAsync(bytes - inode.Used, caller, cancellation)) return FileStatus.NoSpace;

            using var reservation = Volume.Quotas.Reserve(id.Number, inode, bytes);
            return reservation.IsRefused ? FileStatus.QuotaExceeded : FileStatus.Ok;
        }

        var cut = await _attributes.SetAsync(
            id, new AttributeChanges { Size = bytes }, null, caller, null, access, cancellation);
        return cut.Status;
    }

    /// <summary>
    /// Lets a file reach at least the end of a range. Nothing is reserved, but the status is NoSpace if the range would not fit now.
    /// </summary>
    public async ValueTask<FileStatus> ExtendAsync(
        InodeId id, long start, long end, Caller caller, DataAccess access, CancellationToken cancellation = default)
    {
        var status = _content.Writer.Check(id, 0, 0, caller, access, out var inode, out _);
        if (status != FileStatus.Ok) return status;
        if (!await HasSpaceAsync(end - start - Math.Min(inode.Used, Math.Max(0, inode.Size - start)), caller, cancellation))
            return FileStatus.NoSpace;
        var changes = new AttributeChanges { Size = end, OnlyGrows = true };
        status = (await _attributes.SetAsync(id, changes, null, caller, null, access, cancellation)).Status;
        if (status == FileStatus.Ok) _content.Writer.NotifyWritten(id, caller);
        return status;
    }

    /// <param name="read">Gets the rows, and the size of the file.</param>
    /// <param name="refuse">Makes the result for a status that is not Ok.</param>
    private async ValueTask<T> ReadExtentsAsync<T>(
        InodeId id, Func<IRowReader, long, T> read, Func<FileStatus, T> refuse, CancellationToken cancellation)
    {
        var status = await _content.WriteBack.FlushAsync(id.Number);
        if (status != FileStatus.Ok) return refuse(status);

        T result;
        using (await Volume.ContentLocks.EnterAsync(id.Number, ContentUse.Read, cancellation))
        using (var rows = _store.OpenSnapshot())
        {
            result = !InodeRows.TryGet(rows, id, out var inode) ? refuse(FileStatus.Stale)
                : inode.IsFile ? read(rows, inode.Size)
                : refuse(FileStatus.InvalidArgument);
        }

        return await _store.ConfirmAsync(result, refuse(FileStatus.Unavailable), cancellation);
    }

    private static FileStatus CheckClone(long offset, long targetOffset, long length, bool isSameFile)
    {
        if (offset < 0 || length < 0 || targetOffset < 0 || offset > FileSystemLimits.FileBytesMax - length)
            return FileStatus.InvalidArgument;
        if (targetOffset > FileSystemLimits.FileBytesMax - length) return FileStatus.FileTooBig;
        return isSameFile && Math.Abs(offset - targetOffset) < length ? FileStatus.InvalidArgument : FileStatus.Ok;
    }

    // Both files are held and flushed, so the rows have their sizes.
    private async ValueTask<FileStatus> CloneHeldAsync(
        CloneRange range, bool isToEnd, ExclusiveFiles files, Caller caller, CancellationToken cancellation)
    {
        Inode from, to;
        using (var rows = _store.OpenSnapshot())
        {
            if (!InodeRows.TryGet(rows, range.Source, out from) || !InodeRows.TryGet(rows, range.Target, out to)) return FileStatus.Stale;
        }

        if (isToEnd) range = range with { Length = from.Size - range.Offset };
        var status = CheckClone(range.Offset, range.TargetOffset, range.Length, range.Source == range.Target);
        if (status != FileStatus.Ok || range.Length == 0) return status;

        using var reservation = Volume.Quotas.Reserve(range.Target.Number, to, range.TargetOffset + range.Length);
        if (reservation.IsRefused) return FileStatus.QuotaExceeded;

        var clone = new CloneMutation(Volume.Authors, Volume.Authors.Of(caller), range);
        status = await _content.Changes.CloneAsync(clone, cancellation);
        if (status == FileStatus.Unavailable && clone.HasBegun) Interrupted.Add(range, files.Transfer());
        return status;
    }

    // As around a write without an open, SMB clients give up their caches before, and again after for what they have read meanwhile.
    private async ValueTask<FileStatus> ChangeAsync(
        InodeId file, InodeId? source, Caller caller, Func<ExclusiveFiles, ValueTask<FileStatus>> change, CancellationToken cancellation)
    {
        if (!caller.IsTrusted) await Volume.Opens.YieldAsync(file, CachingUse.Write, cancellation);
        FileStatus status;
        using (var alone = await ExclusiveFiles.EnterAsync(Volume.ContentLocks, _content.WriteBack, file, source, cancellation))
        {
            status = alone.Status == FileStatus.Ok ? await change(alone) : alone.Status;
            if (status == FileStatus.Ok) _content.Writer.NotifyWritten(file, caller);
        }

        if (!caller.IsTrusted) await Volume.Opens.YieldAsync(file, CachingUse.Write, cancellation);
        return status;
    }

    /// <summary>The allocated ranges of a file, with adjacent extents joined.</summary>
    private static AllocatedRangesResult ListAllocated(IRowReader rows, ulong inode, long start, long end, int max)
    {
        var found = new List<ByteRange>();
        Span<byte> key = stackalloc byte[RowKeys.TwoNumbersBytes];
        using var cursor = rows.OpenCursor();
        if (start >= end) return new AllocatedRangesResult(FileStatus.Ok, found, false);

        for (var more = cursor.Seek(RowKeys.Extent(key, inode, start + 1)); more; more = cursor.MoveNext())
        {
            if (!RowKeys.HasPrefix(cursor.Key, RowKeys.ExtentPrefix, inode)) break;

            var extent = Extent.Read((long)RowKeys.SecondNumber(cursor.Key), cursor.Value);
            if (extent.Start >= end) break;
            var from = Math.Max(extent.Start, start);
            var to = Math.Min(extent.End, end);
            if (found.Count > 0 && found[^1].End == from)
                found[^1] = new ByteRange(found[^1].Start, to - found[^1].Start);
            else if (found.Count == max)
                return new AllocatedRangesResult(FileStatus.Ok, found, true);
            else
                found.Add(new ByteRange(from, to - from));
        }

        return new AllocatedRangesResult(FileStatus.Ok, found, false);
    }
}
