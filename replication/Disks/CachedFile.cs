namespace Gateway.Replication.Disks;

/// <summary>A file that is opened when it is used, and closed when its <see cref="FileCache"/> needs the place.</summary>
/// <remarks>
/// Any call may fail with <see cref="DiskFault.TooManyFiles"/>, and has done nothing then. From a write until a flush has succeeded the
/// file stays open, because the kernel may report a failed write only to a descriptor that was open at the time. One thread writes, flushes
/// and holds; any number read.
/// </remarks>
internal sealed class CachedFile(FileCache cache, Func<IDiskFile> open) : IDiskFile
{
    private readonly Lock _opening = new();
    private volatile FileCache.OpenFile? _file;
    private FileCache.OpenFile? _unflushed;
    private FileCache.OpenFile? _held;
    private bool _isDisposed;

    public long Length
    {
        get
        {
            using var use = Use();
            return use.File.Length;
        }
    }

    public long AllocatedBytes
    {
        get
        {
            using var use = Use();
            return use.File.AllocatedBytes;
        }
    }

    /// <summary>Keeps the file open until <see cref="EndHold"/> or its disposal. False if the process has too many open files.</summary>
    public bool TryHold()
    {
        try
        {
            _held ??= Enter();
            return true;
        }
        catch (DiskException failure) when (failure.Fault == DiskFault.TooManyFiles)
        {
            return false;
        }
    }

    public void EndHold()
    {
        _held?.EndUse();
        _held = null;
    }

    public int Read(long offset, Span<byte> destination)
    {
        using var use = Use();
        return use.File.Read(offset, destination);
    }

    // Opening may wait for the disk.
    public bool TryReadCached(long offset, Span<byte> destination)
    {
        if (TryEnter() is not { } file) return false;
        using var use = new FileUse(file);
        return use.File.TryReadCached(offset, destination);
    }

    public int ReadMedium(long offset, Span<byte> destination)
    {
        using var use = Use();
        return use.File.ReadMedium(offset, destination);
    }

    public long FindWritten(long offset)
    {
        using var use = Use();
        return use.File.FindWritten(offset);
    }

    public void Write(long offset, ReadOnlySpan<byte> data) => Unflushed().Write(offset, data);

    public void Allocate(long length) => Unflushed().Allocate(length);

    public void StartWriteback(long offset, long bytes) => _unflushed?.File.StartWriteback(offset, bytes);

    public void DropCached(long offset, long bytes)
    {
        if (TryEnter() is not { } file) return;
        using var use = new FileUse(file);
        use.File.DropCached(offset, bytes);
    }

    public bool TryRelease(long offset, long bytes)
    {
        try
        {
            using var use = Use();
            return use.File.TryRelease(offset, bytes);
        }
        catch (DiskException failure) when (failure.Fault == DiskFault.TooManyFiles)
        {
            return false;
        }
    }

    public void Sync()
    {
        Unflushed().Sync();
        _unflushed!.EndUse();
        _unflushed = null;
    }

    public void Dispose()
    {
        lock (_opening) _isDisposed = true;
        if (_file is { } file) cache.Close(file);
    }

    private IDiskFile Unflushed() => (_unflushed ??= Enter()).File;

    private FileUse Use() => new(Enter());

    private FileCache.OpenFile? TryEnter() => _file is { } file && file.TryUse() ? file : null;

    private FileCache.OpenFile Enter()
    {
        if (TryEnter() is { } file) return file;

        // Only those wait who need this very file.
        lock (_opening)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            return TryEnter() ?? (_file = cache.Open(open));
        }
    }

    private readonly struct FileUse(FileCache.OpenFile file) : IDisposable
    {
        public IDiskFile File => file.File;

        public void Dispose() => file.EndUse();
    }
}
