using System.Buffers;
using Gateway.FileSystem.Audit;
using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Notices;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;
using Gateway.Replication.Wire;

namespace Gateway.FileSystem.Data;

/// <summary>Writes the content of files, and makes it durable. Thread-safe.</summary>
public sealed class FileWriter
{
    private readonly IVolumeStore _store;
    private readonly VolumeContext _volume;
    private readonly FileContent _content;
    private readonly WritePlacement _placement;

    internal FileWriter(IVolumeStore store, VolumeContext volume, FileContent content, WritePlacement placement)
    {
        _store = store;
        _volume = volume;
        _content = content;
        _placement = placement;
    }

    /// <summary>Written bytes in memory that are not durable yet.</summary>
    public long BufferedBytes => _content.WriteBack.BufferedBytes;

    /// <summary>
    /// Writes up to <see cref="FileSystemLimits.TransferBytesMax"/> bytes, all or none. The bytes must not change until the call completes.
    /// With a <paramref name="source"/> they may be borrowed for longer, which saves a copy. SMB clients lose their caching of the file.
    /// </summary>
    public ValueTask<WriteResult> WriteAsync(
        InodeId inode, long offset, ReadOnlySequence<byte> bytes, WriteStability stability, Caller caller,
        DataAccess access, IPayloadSource? source = null, CancellationToken cancellation = default) =>
        _volume.Opens.Count == 0 || caller.IsTrusted
            ? WriteNowAsync(inode, offset, bytes, stability, caller, access, source, cancellation)
            : WriteYieldedAsync(inode, offset, bytes, stability, caller, access, source, cancellation);

    /// <summary>Makes all unstable writes of the file durable.</summary>
    public async ValueTask<CommitResult> CommitAsync(
        InodeId inode, Caller caller, CancellationToken cancellation = default)
    {
        cancellation.ThrowIfCancellationRequested();
        var status = Check(inode, 0, 0, caller, DataAccess.OwnerOverride, out _, out var before);
        if (status == FileStatus.Ok) status = await _content.WriteBack.FlushAsync(inode.Number);

        // Read after the flush: if the epoch changed meanwhile, the client must see that.
        var verifier = _store.WriteVerifier;
        if (status is FileStatus.Ok or FileStatus.Stale)
            status = await _store.ConfirmAsync(status, FileStatus.Unavailable, cancellation);
        return new CommitResult(status, verifier, _volume.View.Since(before, inode));
    }

    /// <summary>Ok when the caller may write the range. The inode has the size and times of buffered writes.</summary>
    internal FileStatus Check(
        InodeId id, long offset, long length, in Caller caller, DataAccess access, out Inode inode,
        out AttributesBefore? before)
    {
        before = null;
        inode = default;
        if (!_volume.IsWritable) return FileStatus.ReadOnly;

        bool mayWrite;
        using (var rows = _store.OpenSnapshot())
        {
            if (!InodeRows.TryGet(rows, id, out inode)) return FileStatus.Stale;
            mayWrite = _volume.Access.AllowsData(rows, id.Number, inode, caller, Permissions.Write, access);
        }

        _content.Dirty.Overlay(id.Number, ref inode);
        before = inode.Before();
        if (inode.IsDirectory) return FileStatus.IsDirectory;
        if (!inode.IsFile || offset < 0 || length > FileSystemLimits.TransferBytesMax)
            return FileStatus.InvalidArgument;
        if (!mayWrite) return FileStatus.AccessDenied;
        return offset > FileSystemLimits.FileBytesMax - length ? FileStatus.FileTooBig : FileStatus.Ok;
    }

    /// <summary>Notifies listeners of a write that clients see, though it may not be durable yet.</summary>
    internal void NotifyWritten(InodeId id, in Caller caller)
    {
        _volume.Audit.ReportUse(AuditAction.Write, id, caller, FileStatus.Ok);
        if (!caller.IsTrusted) _volume.Opens.BreakParent(id);
        if (!_volume.Notices.IsWanted) return;

        TreeChange? change = null;
        using (var rows = _store.OpenSnapshot())
        {
            if (InodeRows.TryGet(rows, id, out var inode))
                change = ChangeNames.Describe(rows, id.Number, inode, ChangedParts.Size | ChangedParts.LastWrite);
        }

        if (change is not null) _volume.Notices.Publish(change);
    }

    private async ValueTask<WriteResult> WriteYieldedAsync(
        InodeId inode, long offset, ReadOnlySequence<byte> bytes, WriteStability stability, Caller caller,
        DataAccess access, IPayloadSource? source, CancellationToken cancellation)
    {
        await _volume.Opens.YieldAsync(inode, CachingUse.Write, cancellation);
        var result = await WriteNowAsync(inode, offset, bytes, stability, caller, access, source, cancellation);

        // Again, for clients that read and cached during the write.
        await _volume.Opens.YieldAsync(inode, CachingUse.Write, cancellation);
        return result;
    }

    private async ValueTask<WriteResult> WriteNowAsync(
        InodeId id, long offset, ReadOnlySequence<byte> bytes, WriteStability stability, Caller caller,
        DataAccess access, IPayloadSource? source, CancellationToken cancellation)
    {
        var verifier = _store.WriteVerifier;
        var epoch = _store.Epoch;
        var status = Check(id, offset, bytes.Length, caller, access, out var inode, out var before);
        if (status == FileStatus.AccessDenied) _volume.Audit.ReportUse(AuditAction.Write, id, caller, status);
        if (status != FileStatus.Ok || bytes.IsEmpty)
            return new WriteResult(status, 0, WriteStability.FileSync, verifier, Around(id, before, inode));

        using var reservation = _volume.Quotas.Reserve(id.Number, inode, offset + bytes.Length);
        if (reservation.IsRefused) return Refused(FileStatus.QuotaExceeded);

        var clears = !caller.IsRoot && Permissions.WithoutPrivileges(inode.Mode) != inode.Mode;
        var terms = new WriteTerms(_volume.Authors.Of(caller), clears, caller.KeptTimes);

        // Refuse the write now: at the commit, the client no longer knows which program wrote it.
        var space = await _content.WriteBack.AdmitAsync(terms.Author, bytes.Length, cancellation);
        if (space != StoreOutcome.Ok) return Refused(StoreStatus.Of(space));

        using var writing = await _volume.ContentLocks.EnterAsync(id.Number, ContentUse.Write, cancellation);
        var isUnstable = stability == WriteStability.Unstable;
        var mustBuffer = isUnstable;
        if (!isUnstable)
        {
            (status, mustBuffer) = await _content.WriteBack.PrecedeAsync(id.Number, cancellation);
            if (status != FileStatus.Ok) return Refused(status);
        }

        if (mustBuffer)
        {
            status = await BufferAsync(id, offset, bytes, isUnstable, inode.ChangeTime, terms, cancellation);
            var reached = isUnstable ? WriteStability.Unstable : WriteStability.FileSync;
            return Written(id, caller, status, bytes.Length, reached, verifier, _volume.View.Since(before, id));
        }

        var placed = await _placement.PlaceAsync(
            id, offset, bytes, source, _placement.IsInline(bytes.Length, inode), epoch, terms, cancellation);
        if (placed.Mutation is not { } attach)
            return Refused(placed.Status);

        status = await _content.Changes.AttachAsync(attach);
        if (status == FileStatus.NoSpace && attach.Slice is { } unused)
            await _store.ExecuteAsync(new AbandonMutation(unused), CancellationToken.None);
        var change = status == FileStatus.Ok ? attach.File : _volume.View.Since(before, id);
        return Written(id, caller, status, bytes.Length, WriteStability.FileSync, verifier, change);

        WriteResult Refused(FileStatus cause) => Written(id, caller, cause, 0, default, verifier, _volume.View.Since(before, id));
    }

    private async ValueTask<FileStatus> BufferAsync(
        InodeId inode, long offset, ReadOnlySequence<byte> bytes, bool isUnstable, long changeTime, WriteTerms terms,
        CancellationToken cancellation)
    {
        var status = await _content.WriteBack.AppendAsync(inode, offset, bytes, isUnstable, changeTime, terms, cancellation);
        return status == FileStatus.Ok && !isUnstable ? await _content.WriteBack.FlushAsync(inode.Number) : status;
    }

    private WriteResult Written(
        InodeId inode, in Caller caller, FileStatus status, long bytes, WriteStability stability, ulong verifier, InodeChange change)
    {
        if (status == FileStatus.Ok) NotifyWritten(inode, caller);
        else _volume.Audit.ReportUse(AuditAction.Write, inode, caller, status);
        return new WriteResult(status, status == FileStatus.Ok ? (int)bytes : 0, stability, verifier, change);
    }

    private InodeChange Around(InodeId id, AttributesBefore? before, in Inode inode) =>
        new(before, inode.Type == 0 ? null : inode.Describe(id.Number, _volume.View.FileSystemId));
}
