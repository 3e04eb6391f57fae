using System.Buffers;
using System.Runtime.CompilerServices;
using Gateway.Replication.Wire;

namespace Gateway.FileSystem.Opens;

public sealed partial class Open
{
    private volatile bool _modified;
    private volatile bool _keepsAccessTime;
    private volatile bool _keepsChangeTime;

    /// <summary>LockConflict when another open or another protocol has an exclusive lock on the range.</summary>
    public ValueTask<ReadResult> ReadAsync(
        long offset, Memory<byte> destination, CancellationToken cancellation = default) =>
        MayAccess(offset, destination.Length, writes: false)
            ? Tree.Reader.ReadAsync(Inode, offset, destination, Caller, DataAccess.CheckedAtOpen, cancellation)
            : ValueTask.FromResult(new ReadResult(FileStatus.LockConflict, 0, false, null));

    /// <summary>
    /// LockConflict when the range has any lock except an exclusive one of this open. Other clients give up what they cache of the
    /// content. The bytes are copied, or borrowed from the source.
    /// </summary>
    public ValueTask<WriteResult> WriteAsync(
        long offset, ReadOnlySequence<byte> bytes, WriteStability stability, IPayloadSource? source = null,
        CancellationToken cancellation = default)
    {
        if (!MayAccess(offset, bytes.Length, writes: true))
            return ValueTask.FromResult(new WriteResult(FileStatus.LockConflict, 0, default, 0, default));

        // Caches are broken before the write, so that no client reads from an outdated cache after it; and again afterwards, for
        // clients that read and cached during the write.
        _modified = true;
        HoldWriteTime();
        return IsExclusive
            ? Tree.Writer.WriteAsync(Inode, offset, bytes, stability, Caller, DataAccess.CheckedAtOpen, source, cancellation)
            : WriteSharedAsync(offset, bytes, stability, source, cancellation);
    }

    /// <summary>Makes everything durable that was written through any open of the content.</summary>
    public async ValueTask<FileStatus> FlushAsync(CancellationToken cancellation = default)
    {
        if (IsDirectory) return FileStatus.Ok;
        var committed = await Tree.Writer.CommitAsync(Inode, Caller, cancellation);
        ShowWriteTime();
        return committed.Status;
    }

    /// <summary>The attributes of the file, with the size of the open content.</summary>
    public async ValueTask<AttributesResult> GetAttributesAsync(CancellationToken cancellation = default)
    {
        var file = await Tree.Attributes.GetAsync(File, cancellation);
        if (file.Status != FileStatus.Ok || (!IsStream && Content.ReservedBytes == 0)) return file;

        var content = IsStream ? await Tree.Attributes.GetAsync(Inode, cancellation) : file;
        if (content.Status != FileStatus.Ok) return content;

        var (size, used) = (content.Attributes.Size, content.Attributes.Used);
        return new AttributesResult(
            FileStatus.Ok, file.Attributes with { Size = size, Used = used, IsStream = IsStream, ReservedBytes = Content.ReservedBytes });
    }

    /// <summary>
    /// Sets attributes of the file, and the size of the content. A write time that the client sets stays until the last open ends,
    /// whatever is written meanwhile (MS-FSA 2.1.5.14.2, UserSetModifyTime).
    /// </summary>
    public async ValueTask<FileStatus> SetAttributesAsync(
        AttributeChanges changes, CancellationToken cancellation = default)
    {
        if (changes.Size is { } size)
        {
            var cut = await CutAsync(size, cancellation);
            changes = changes with { Size = null };
            ShowWriteTime();
            if (cut != FileStatus.Ok || changes == default) return cut;
        }

        if (changes.ModifyTime.Kind == TimeChangeKind.ClientTime) Content.File.KeepsWriteTime = true;
        var result = await Tree.Attributes.SetAsync(
            File, changes, null, Caller, null, DataAccess.CheckedAtOpen, cancellation);
        ShowWriteTime();
        if (result.Status == FileStatus.Ok) Content.Table.BreakDirectory(Directory, this);
        return result.Status;
    }

    /// <summary>Makes writes leave the write time as it is, or move it again (MS-FSCC 2.4.7, the values -1 and -2).</summary>
    public void KeepWriteTime(bool keeps) => Content.File.KeepsWriteTime = keeps;

    /// <summary>The same for the access time, and for operations through this open only (MS-FSA 2.1.1.10, UserSetAccessTime).</summary>
    public void KeepAccessTime(bool keeps) => _keepsAccessTime = keeps;

    /// <summary>
    /// The same for the change time that SMB clients are shown (MS-FSA 2.1.1.10, UserSetChangeTime). The one that NFS shows always
    /// moves.
    /// </summary>
    public void KeepChangeTime(bool keeps) => _keepsChangeTime = keeps;

    public bool KeepsAccessTime => _keepsAccessTime;

    public bool KeepsChangeTime => _keepsChangeTime;

    /// <summary>
    /// Tells other clients that their caches of the content are outdated, without waiting for answers. An open whose client is away
    /// ends, because the client would come back to an outdated cache. A persistent open only loses its caching.
    /// </summary>
    public ValueTask BreakReadersAsync()
    {
        if (Content.Cached == 0 || IsExclusive) return ValueTask.CompletedTask;

        var breaks = new BreakList();
        lock (Content.Sync)
        {
            foreach (var open in Content.Opens)
            {
                if (open.Lease is { } lease && lease == Lease) continue;
                if ((open.Caching & LeaseState.Read) != 0) open.BreakCaching(LeaseState.None, breaks);
            }
        }

        return breaks.SendAsync();
    }

    private async ValueTask<FileStatus> CutAsync(long size, CancellationToken cancellation)
    {
        await BreakReadersAsync();
        _modified = true;
        Content.ReservedBytes = 0;
        var result = await Tree.Attributes.SetAsync(
            Inode, new AttributeChanges { Size = size }, null, Caller, null, DataAccess.CheckedAtOpen, cancellation);
        await BreakReadersAsync();
        return result.Status;
    }

    /// <summary>True when no other client caches the content. None can start before this client is asked to give up its caching.</summary>
    private bool IsExclusive => (Caching & LeaseState.Write) != 0;

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<WriteResult> WriteSharedAsync(
        long offset, ReadOnlySequence<byte> bytes, WriteStability stability, IPayloadSource? source, CancellationToken cancellation)
    {
        await BreakReadersAsync();
        var result = await Tree.Writer.WriteAsync(
            Inode, offset, bytes, stability, Caller, DataAccess.CheckedAtOpen, source, cancellation);
        await BreakReadersAsync();
        return result;
    }

    private bool MayAccess(long offset, long length, bool writes)
    {
        if (length == 0 || offset < 0) return true;
        if (Content.Locks.Any)
        {
            lock (Content.Sync)
            {
                if (Content.Locks.Blocks(this, (ulong)offset, (ulong)length, writes)) return false;
            }
        }

        return !Tree.Locks.Inodes.Blocks(Inode, offset, length, writes);
    }
}
