using Gateway.Replication.Disks;
using Microsoft.Win32.SafeHandles;

namespace Gateway.Replication.Rows;

/// <summary>The length and the disk space of the rows' file. It makes an empty file if there is none.</summary>
/// <remarks>One thread at a time.</remarks>
internal sealed class LmdbSpace(string path) : IDisposable
{
    private const int Create = 0x40;
    private const int KeepSize = 1;
    private const long SpareBytes = 8 << 20;
    private const long ShortBytes = 1 << 20;

    private readonly SafeFileHandle _file = LinuxDisk.OpenHandle(path, Libc.ReadWrite | Create | Libc.CloseOnExec);
    private long _allocatedBytes;

    public SafeFileHandle File => _file;

    /// <summary>True when there is hardly any space, so that a write which failed may have failed for that reason.</summary>
    public bool IsShort => AvailableBytes < ShortBytes;

    public long AvailableBytes
    {
        get
        {
            if (Libc.FStatVfs(_file, out var status) != 0) throw LinuxDisk.Failure("statvfs", path);
            return checked((long)(status.FragmentsAvailable * status.FragmentBytes));
        }
    }

    /// <summary>To be called after a transaction. Allocates ahead if it can, so that files can be deleted on a full disk.</summary>
    public void Extend(long usedBytes)
    {
        // LMDB does not write pages that a transaction has taken and freed again. Without them the file would count as truncated.
        if (RandomAccess.GetLength(_file) < usedBytes && (Libc.Truncate(_file, usedBytes) != 0 || Libc.FDataSync(_file) != 0))
            throw LinuxDisk.Failure("ftruncate", path);

        if (usedBytes + SpareBytes > _allocatedBytes && Libc.FAllocate(_file, KeepSize, usedBytes, 2 * SpareBytes) == 0)
            _allocatedBytes = usedBytes + 2 * SpareBytes;
    }

    /// <summary>Ends the file behind what is in use. A full disk may refuse that, which does no harm.</summary>
    public void Trim(long usedBytes)
    {
        if (Libc.Truncate(_file, usedBytes) == 0) _allocatedBytes = 0;
    }

    public void Dispose() => _file.Dispose();

    public DiskException Full(Exception? cause) => FullAt(Path.GetDirectoryName(path)!, cause);

    /// <summary>The error that the operator sees.</summary>
    public static DiskException FullAt(string directory, Exception? cause) => new(
        DiskFault.Full,
        $"There is no space for the rows on the file system of {directory}. "
        + "They are a copy of data on the nodes: nothing is lost, and service resumes automatically when space is free.",
        cause);
}
