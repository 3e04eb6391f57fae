using Gateway.FileSystem.Audit;
using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Data;

/// <summary>Reads the content of files: from buffered writes, the rows, and slices. Thread-safe.</summary>
public sealed class FileReader
{
    private const int AttemptsMax = 4;

    private readonly IVolumeStore _store;
    private readonly VolumeContext _volume;
    private readonly WriteBack _writeBack;
    private readonly AccessTimes _accessTimes;
    private readonly ReadAhead _ahead;

    internal FileReader(IVolumeStore store, VolumeContext volume, WriteBack writeBack, AccessTimes accessTimes)
    {
        _store = store;
        _volume = volume;
        _writeBack = writeBack;
        _accessTimes = accessTimes;
        _ahead = new ReadAhead(store.TryReadAhead);
    }

    /// <summary>
    /// Reads into the destination, at most <see cref="FileSystemLimits.TransferBytesMax"/> bytes. Holes read as zeros. A very fragmented
    /// file may return fewer bytes without being at its end. InputOutput when no node has an intact copy. An SMB client that has written
    /// data in its cache writes it back first.
    /// </summary>
    public ValueTask<ReadResult> ReadAsync(
        InodeId inode, long offset, Memory<byte> destination, Caller caller, DataAccess access,
        CancellationToken cancellation = default) =>
        _volume.Opens.Count == 0 || caller.IsTrusted
            ? ReadNowAsync(inode, offset, destination, caller, access, cancellation)
            : ReadYieldedAsync(inode, offset, destination, caller, access, cancellation);

    /// <summary>Call for an open that may read and writes nothing. Its client can read from its cache, without a request.</summary>
    public void NoteCachedRead(InodeId id, Caller caller)
    {
        using var rows = _store.OpenSnapshot();
        if (InodeRows.TryGet(rows, id, out var inode) && inode is { IsFile: true, Used: > 0 })
            _volume.Authors.NoteRead(rows, id.Number, inode, caller);
    }

    private async ValueTask<ReadResult> ReadYieldedAsync(
        InodeId inode, long offset, Memory<byte> destination, Caller caller, DataAccess access,
        CancellationToken cancellation)
    {
        await _volume.Opens.YieldAsync(inode, CachingUse.Read, cancellation);
        return await ReadNowAsync(inode, offset, destination, caller, access, cancellation);
    }

    private async ValueTask<ReadResult> ReadNowAsync(
        InodeId inode, long offset, Memory<byte> destination, Caller caller, DataAccess access,
        CancellationToken cancellation)
    {
        if (offset < 0) return new ReadResult(FileStatus.InvalidArgument, 0, false, _volume.View.Unchanged(inode).After);
        if (destination.Length > FileSystemLimits.TransferBytesMax)
            destination = destination[..FileSystemLimits.TransferBytesMax];
        if (destination.Length > FileSystemLimits.FileBytesMax - offset)
            destination = destination[..(int)(FileSystemLimits.FileBytesMax - offset)];

        var plan = new ReadPlan();
        try
        {
            for (var attempt = 1; ; attempt++)
            {
                var (result, again) = await TryReadAsync(plan, inode, offset, destination, caller, access, cancellation);
                if (!again) _volume.Audit.ReportUse(AuditAction.Read, inode, caller, result.Status);
                if (again && attempt < AttemptsMax) continue;
                if (again) return result with { Status = FileStatus.InputOutput, Bytes = 0, EndOfFile = false };

                return await _store.ConfirmAsync(
                    result, new ReadResult(FileStatus.Unavailable, 0, false, null), cancellation);
            }
        }
        finally
        {
            _writeBack.Unpin(plan.Buffered);
        }
    }

    /// <summary>
    /// One attempt. It must be repeated when the size was set meanwhile, or when a slice of the snapshot was overwritten and
    /// freed before it could be read.
    /// </summary>
    private async ValueTask<(ReadResult Result, bool Again)> TryReadAsync(
        ReadPlan plan, InodeId id, long offset, Memory<byte> destination, Caller caller, DataAccess access,
        CancellationToken cancellation)
    {
        _writeBack.Unpin(plan.Buffered);
        using var reading = await _volume.ContentLocks.EnterAsync(id.Number, ContentUse.Read, cancellation);
        var view = _writeBack.View(id.Number, offset, destination.Length, plan.Buffered);
        Inode inode;
        var bytes = 0;
        using (var rows = _store.OpenSnapshot())
        {
            if (!InodeRows.TryGet(rows, id, out inode))
                return (new ReadResult(FileStatus.Stale, 0, false, null), false);

            var status = Check(rows, id.Number, inode, caller, access);
            if (status != FileStatus.Ok)
                return (new ReadResult(status, 0, false, _volume.View.Describe(id.Number, inode)), false);

            inode.Size = Math.Max(inode.Size, view.End);
            if (offset < inode.Size && !destination.IsEmpty)
            {
                destination = destination[..(int)Math.Min(destination.Length, inode.Size - offset)];
                bytes = plan.Resolve(rows, id.Number, offset, destination);
                _volume.Authors.NoteRead(rows, id.Number, inode, caller);
                _ahead.Note(rows, id.Number, offset, bytes, inode.Size);
            }
        }

        var outcome = bytes > 0
            ? await plan.FillAsync(_store, offset, destination[..bytes], cancellation)
            : StoreOutcome.Ok;
        if (caller.Through is not { KeepsAccessTime: true }) _accessTimes.Note(id, inode);
        var attributes = _volume.View.Describe(id.Number, inode);
        var result = new ReadResult(
            StoreStatus.Of(outcome), outcome == StoreOutcome.Ok ? bytes : 0, offset + bytes >= inode.Size, attributes);
        return (result, outcome == StoreOutcome.Damaged || !WriteBack.IsCurrent(view));
    }

    private FileStatus Check(IRowReader rows, ulong number, in Inode inode, in Caller caller, DataAccess access)
    {
        if (inode.IsDirectory) return FileStatus.IsDirectory;
        if (!inode.IsFile) return FileStatus.InvalidArgument;
        return _volume.Access.AllowsData(rows, number, inode, caller, Permissions.Read, access)
            ? FileStatus.Ok
            : FileStatus.AccessDenied;
    }
}
