using System.Runtime.InteropServices;
using Gateway.Replication.Disks;
using Microsoft.Win32.SafeHandles;

namespace Gateway.Replication.Rows;

/// <summary>
/// The disk space of the rows' file, reserved before a transaction uses it: a full disk is then an error, not a signal
/// in the middle of a write to the map.
/// </summary>
/// <remarks>One thread at a time.</remarks>
internal sealed class LmdbSpace : IDisposable
{
    private const int Create = 0x40;
    private const int KeepSize = 1;
    private const int UnshareRange = 0x40;
    private const long StepBytes = 16 << 20;
    private const long GrantBytes = 1 << 20;

    private readonly string _path;
    private readonly SafeFileHandle _file;
    private readonly Overwriting _overwriting;
    private long _allocatedBytes;
    private long _grantedBytes;

    /// <summary>Opens the file, or makes an empty one.</summary>
    /// <exception cref="DiskException">The disk is full or failed.</exception>
    public LmdbSpace(string path)
    {
        _path = path;
        _file = LinuxDisk.OpenHandle(path, Libc.ReadWrite | Create | Libc.CloseOnExec);
        _overwriting = OverwritingRule.Of(_file);

        // Without fallocate, as on ext3, blocks are allocated when they are written.
        if (_overwriting == Overwriting.Elsewhere || TryAllocate(1) || Marshal.GetLastPInvokeError() != Libc.NotSupported) return;
        _overwriting = Overwriting.Elsewhere;
    }

    /// <summary>
    /// False when any write to the file may need space: it must not be written through a map, where that cannot be refused.
    /// </summary>
    public bool CanBeMapped => _overwriting is Overwriting.InPlace or Overwriting.InPlaceUnlessShared;

    /// <summary>True when there is hardly any space, so that a write which failed may have failed for that reason.</summary>
    public bool IsShort => AvailableBytes < GrantBytes;

    public long AvailableBytes
    {
        get
        {
            if (Libc.FStatVfs(_file, out var status) != 0) throw LinuxDisk.Failure("statvfs", _path);
            return checked((long)(status.FragmentsAvailable * status.FragmentBytes));
        }
    }

    /// <summary>The next <see cref="Ensure"/> is of another transaction.</summary>
    public void Begin() => _grantedBytes = 0;

    /// <param name="usedBytes">Of the file, before the transaction.</param>
    /// <param name="changedBytes">The most that the transaction writes.</param>
    /// <exception cref="DiskException">The disk is full.</exception>
    public void Ensure(long usedBytes, long changedBytes)
    {
        if (_overwriting != Overwriting.Elsewhere) Allocate(usedBytes + changedBytes);
        if (_overwriting is Overwriting.InPlace or Overwriting.InPlaceOrRefused || changedBytes <= _grantedBytes) return;

        if (AvailableBytes < changedBytes + GrantBytes && !TryUnshare(usedBytes)) throw Full();
        _grantedBytes = changedBytes + GrantBytes;
    }

    /// <summary>Ends the file behind what is in use. Not while the rest is mapped for writing.</summary>
    /// <remarks>It may get longer by that: LMDB does not write pages that a transaction has taken and freed again.</remarks>
    public void Trim(long usedBytes)
    {
        try
        {
            if (RandomAccess.GetLength(_file) != usedBytes) RandomAccess.SetLength(_file, usedBytes);
            _allocatedBytes = 0;
        }
        catch (IOException)
        {
            // Its length is of no use to us; a full disk may refuse even to cut it.
        }
    }

    /// <summary>True if the limits of the process and of the file system allow such a length.</summary>
    public bool CanReach(long bytes) => bytes <= Libc.LimitOf(Libc.Resource.FileBytes) && Libc.Seek(_file, bytes, whence: 0) == bytes;

    /// <summary>Sets how far the file can be written through the map.</summary>
    /// <exception cref="DiskException">The disk is full or failed.</exception>
    public void SetLength(long bytes)
    {
        if (Libc.Truncate(_file, bytes) != 0) throw LinuxDisk.Failure("ftruncate", _path);
        _allocatedBytes = Math.Min(_allocatedBytes, bytes);
    }

    public void Dispose() => _file.Dispose();

    public DiskException Full(Exception? cause = null) => FullAt(Path.GetDirectoryName(_path)!, cause);

    /// <summary>The error that the operator sees.</summary>
    public static DiskException FullAt(string directory, Exception? cause) => new(
        DiskFault.Full,
        $"There is no space for the rows on the file system of {directory}. "
        + "They are a copy of data on the nodes: nothing is lost, and service resumes automatically when space is free.",
        cause);

    private void Allocate(long bytes)
    {
        if (bytes <= _allocatedBytes) return;

        // A disk that is nearly full may still have what this transaction needs.
        if (TryAllocate((bytes / StepBytes + 1) * StepBytes) || TryAllocate(bytes)) return;
        var failure = LinuxDisk.Failure("fallocate", _path);
        throw failure.Fault == DiskFault.Full ? Full(failure) : failure;
    }

    private bool TryAllocate(long bytes)
    {
        if (Libc.FAllocate(_file, KeepSize, _allocatedBytes, bytes - _allocatedBytes) != 0) return false;
        _allocatedBytes = bytes;
        return true;
    }

    // Gives the file blocks of its own for those that it shares. XFS wants space for that even when there are none.
    private bool TryUnshare(long usedBytes) =>
        _overwriting == Overwriting.InPlaceUnlessShared
        && (!SharedExtents.MayExist(_file)
            || Libc.FAllocate(_file, KeepSize | UnshareRange, 0, usedBytes) == 0
            || Marshal.GetLastPInvokeError() == Libc.NotSupported);
}
