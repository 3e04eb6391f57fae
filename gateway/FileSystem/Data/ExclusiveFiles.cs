using Gateway.FileSystem.Buffers;
using Gateway.FileSystem.Changes;

namespace Gateway.FileSystem.Data;

/// <summary>
/// Exclusive use of a file, perhaps with a source that does not change meanwhile. Their written data is durable. Writes of both, reads of
/// the first, and snapshots wait until this is disposed.
/// </summary>
internal sealed class ExclusiveFiles : IDisposable
{
    private List<ContentLocks.Hold> _holds = [];
    private DirtyFile? _dirty;

    private ExclusiveFiles()
    {
    }

    /// <summary>Not Ok when written data could not be made durable.</summary>
    public FileStatus Status { get; private set; }

    public static async ValueTask<ExclusiveFiles> EnterAsync(
        ContentLocks locks, WriteBack writeBack, InodeId file, InodeId? source, CancellationToken cancellation)
    {
        var entered = new ExclusiveFiles();
        try
        {
            entered.Status = await entered.TakeAsync(locks, writeBack, file.Number, (source ?? file).Number, cancellation);
            return entered;
        }
        catch
        {
            entered.Dispose();
            throw;
        }
    }

    /// <summary>Gives the files to an object that may live longer than this one, which then holds nothing.</summary>
    public ExclusiveFiles Transfer()
    {
        var next = new ExclusiveFiles { _holds = _holds, _dirty = _dirty };
        (_holds, _dirty) = ([], null);
        return next;
    }

    public void Dispose()
    {
        if (_dirty is not null) WriteBack.LeaveExclusive(_dirty);
        foreach (var hold in _holds) hold.Dispose();
    }

    private async ValueTask<FileStatus> TakeAsync(
        ContentLocks locks, WriteBack writeBack, ulong file, ulong source, CancellationToken cancellation)
    {
        if (source < file) _holds.Add(await locks.EnterAsync(source, ContentUse.Freeze, cancellation));
        _holds.Add(await locks.EnterAsync(file, ContentUse.Exclusive, cancellation));
        if (source > file) _holds.Add(await locks.EnterAsync(source, ContentUse.Freeze, cancellation));

        var status = await writeBack.FlushAsync(source);
        if (status is FileStatus.Ok or FileStatus.Stale) (status, _dirty) = await writeBack.EnterExclusiveAsync(file, cancellation);
        if (status == FileStatus.Ok) _holds.Add(await locks.EnterAsync(ContentLocks.WholeVolume, ContentUse.Write, cancellation));
        return status;
    }
}
