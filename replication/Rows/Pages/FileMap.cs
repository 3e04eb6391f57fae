using System.Runtime.CompilerServices;
using Gateway.Replication.Disks;
using Microsoft.Win32.SafeHandles;

namespace Gateway.Replication.Rows.Pages;

/// <summary>A file that is mapped for reading, until its last holder releases it. The map may reach beyond the file's end.</summary>
internal sealed class FileMap
{
    private const int Readable = 1;
    private const int Shared = 1;
    private const int AtRandom = 1;
    private const int PageBytesMin = 4096;

    private int _holders = 1;

    /// <exception cref="LmdbException">There are too few addresses.</exception>
    public FileMap(SafeFileHandle file, long bytes)
    {
        (Address, Bytes) = (Libc.Map(0, (nuint)bytes, Readable, Shared, (int)file.DangerousGetHandle(), 0), bytes);
        if (Address == -1) throw Lmdb.Failure(Libc.NoMemory, "mmap");
    }

    public nint Address { get; }

    public long Bytes { get; }

    /// <summary>
    /// Waits in native code until mapped pages are in memory. A garbage collection has to wait for a page fault of managed code, and all
    /// threads wait with it. Behind a busy disk, that lasts longer than the owner's lease.
    /// </summary>
    /// <param name="start">The beginning of a page.</param>
    [MethodImpl(MethodImplOptions.NoInlining)] // Each caller would prepare for the native call, also on paths without it.
    public static unsafe void Load(byte* start, long bytes)
    {
        for (long at = 0; at < bytes; at += PageBytesMin) _ = Libc.FindByte(start + at, 0, 1);
    }

    /// <summary>From now on, a page fault reads only its own page.</summary>
    public void StopReadAhead() => _ = Libc.AdviseMap(Address, (nuint)Bytes, AtRandom);

    public void Hold() => Interlocked.Increment(ref _holders);

    public void Release()
    {
        if (Interlocked.Decrement(ref _holders) == 0) _ = Libc.Unmap(Address, (nuint)Bytes);
    }
}
