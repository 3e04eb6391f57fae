using Gateway.Replication.Disks;
using Microsoft.Win32.SafeHandles;

namespace Gateway.Replication.Rows.Pages;

/// <summary>A file that is mapped for reading, until its last holder releases it. The map may reach beyond the file's end.</summary>
internal sealed class FileMap
{
    private const int Readable = 1;
    private const int Shared = 1;
    private const int AtRandom = 1;

    private int _holders = 1;

    /// <exception cref="LmdbException">There are too few addresses.</exception>
    public FileMap(SafeFileHandle file, long bytes, bool readsAhead)
    {
        (Address, Bytes) = (Libc.Map(0, (nuint)bytes, Readable, Shared, (int)file.DangerousGetHandle(), 0), bytes);
        if (Address == -1) throw Lmdb.Failure(Libc.NoMemory, "mmap");
        if (!readsAhead) _ = Libc.AdviseMap(Address, (nuint)bytes, AtRandom);
    }

    public nint Address { get; }

    public long Bytes { get; }

    public void Hold() => Interlocked.Increment(ref _holders);

    public void Release()
    {
        if (Interlocked.Decrement(ref _holders) == 0) _ = Libc.Unmap(Address, (nuint)Bytes);
    }
}
