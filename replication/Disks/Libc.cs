using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Gateway.Replication.Disks;

/// <summary>
/// The system calls whose exact error we must see. The class library's file API maps several flush errors to
/// success (EROFS, EINVAL, ENOTSUP) and has neither fdatasync, nor O_DIRECT, nor a flush of a directory.
/// </summary>
internal static unsafe partial class Libc
{
    public const int Interrupted = 4;
    public const int InputOutput = 5;
    public const int NoSuchAddress = 6;
    public const int WouldBlock = 11;
    public const int NoMemory = 12;
    public const int InvalidArgument = 22;
    public const int TooManyFilesInSystem = 23;
    public const int TooManyFiles = 24;
    public const int NoSpace = 28;
    public const int NotSupported = 95;
    public const int QuotaExceeded = 122;

    public const int ReadOnly = 0;
    public const int ReadWrite = 2;
    public const int Create = 0x40;
    public const int CreateNew = Create | 0x80;
    public const int CloseOnExec = 0x80000;

    /// <summary>RWF_NOWAIT: what is not in the page cache is left out.</summary>
    public const int NoWait = 8;

    public const int LockShared = 1;
    public const int LockExclusive = 2;
    public const int LockNone = 8;
    public const int LockNonBlocking = 4;

    public const int AdviseDontNeed = 4;

    /// <summary>FALLOC_FL_PUNCH_HOLE, which goes with FALLOC_FL_KEEP_SIZE only.</summary>
    public const int PunchHole = 2 | 1;

    /// <summary>AT_EMPTY_PATH: the open file itself.</summary>
    public const int EmptyPath = 0x1000;

    /// <summary>STATX_BLOCKS.</summary>
    public const uint WantBlocks = 0x400;

    /// <summary>STATX_MTIME, STATX_CTIME, STATX_INO and STATX_BTIME.</summary>
    public const uint WantIdentity = 0x40 | 0x80 | 0x100 | 0x800;

    /// <summary>SYNC_FILE_RANGE_WRITE.</summary>
    public const uint BeginWriteback = 2;

    private static readonly bool IsArm =
        RuntimeInformation.ProcessArchitecture is Architecture.Arm64 or Architecture.Arm;

    /// <summary>O_DIRECT and O_DIRECTORY have swapped values on ARM.</summary>
    public static int Direct => IsArm ? 0x10000 : 0x4000;

    public static int Directory => IsArm ? 0x4000 : 0x10000;

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    public static partial SafeFileHandle Open(string path, int flags, uint mode);

    [LibraryImport("libc", EntryPoint = "pread", SetLastError = true)]
    public static partial nint PRead(SafeFileHandle file, byte* buffer, nuint count, long offset);

    [LibraryImport("libc", EntryPoint = "preadv2", SetLastError = true)]
    public static partial nint PReadV2(SafeFileHandle file, IoVector* vectors, int count, long offset, int flags);

    [LibraryImport("libc", EntryPoint = "pwrite", SetLastError = true)]
    public static partial nint PWrite(SafeFileHandle file, byte* buffer, nuint count, long offset);

    [LibraryImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    public static partial int FDataSync(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "sync_file_range", SetLastError = true)]
    public static partial int SyncFileRange(SafeFileHandle file, long offset, long bytes, uint flags);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    public static partial int FSync(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "fallocate", SetLastError = true)]
    public static partial int FAllocate(SafeFileHandle file, int mode, long offset, long length);

    /// <summary>On Linux, it lowers the priority of the calling thread only.</summary>
    [LibraryImport("libc", EntryPoint = "nice")]
    public static partial int Nice(int increment);

    [LibraryImport("libc", EntryPoint = "ftruncate", SetLastError = true)]
    public static partial int Truncate(SafeFileHandle file, long length);

    [LibraryImport("libc", EntryPoint = "lseek", SetLastError = true)]
    public static partial long Seek(SafeFileHandle file, long offset, int whence);

    /// <summary>Returns the error number itself, not through errno.</summary>
    [LibraryImport("libc", EntryPoint = "posix_fadvise")]
    public static partial int FAdvise(SafeFileHandle file, long offset, long length, int advice);

    [LibraryImport("libc", EntryPoint = "rename", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int Rename(string from, string to);

    [LibraryImport("libc", EntryPoint = "unlink", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int Unlink(string path);

    [LibraryImport("libc", EntryPoint = "flock", SetLastError = true)]
    public static partial int FLock(SafeFileHandle file, int operation);

    [LibraryImport("libc", EntryPoint = "statx", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int StatX(SafeFileHandle file, string path, int flags, uint mask, out FileStatus status);

    [LibraryImport("libc", EntryPoint = "fstatvfs", SetLastError = true)]
    public static partial int FStatVfs(SafeFileHandle file, out FileSystemStatus status);

    [LibraryImport("libc", EntryPoint = "fstatfs", SetLastError = true)]
    public static partial int FStatFs(SafeFileHandle file, out FileSystemType status);

    [LibraryImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    public static partial int Control(SafeFileHandle file, nuint request, long* argument);

    [LibraryImport("libc", EntryPoint = "mmap")]
    public static partial nint Map(nint address, nuint bytes, int protection, int flags, int file, long offset);

    [LibraryImport("libc", EntryPoint = "madvise")]
    public static partial int AdviseMap(nint address, nuint bytes, int advice);

    [LibraryImport("libc", EntryPoint = "munmap")]
    public static partial int Unmap(nint address, nuint bytes);

    [LibraryImport("libc", EntryPoint = "memchr")]
    public static partial byte* FindByte(byte* start, int value, nuint bytes);

    /// <summary>The soft limit of the process; the greatest number if there is none.</summary>
    public static long LimitOf(Resource resource)
    {
        var limits = stackalloc ulong[2];
        return GetLimits(resource, limits) == 0 ? (long)Math.Min(limits[0], long.MaxValue) : long.MaxValue;
    }

    [LibraryImport("libc", EntryPoint = "getrlimit")]
    private static partial int GetLimits(Resource resource, ulong* limits);

    /// <summary>RLIMIT_FSIZE and RLIMIT_NOFILE.</summary>
    public enum Resource
    {
        OpenFiles = 7,
    }

    /// <summary>struct iovec.</summary>
    public struct IoVector
    {
        public byte* Start;
        public nuint Bytes;
    }

    /// <summary>struct statx, the same everywhere, as far as it is used here.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 256)]
    public struct FileStatus
    {
        [FieldOffset(32)]
        public ulong Inode;

        /// <summary>Of 512 bytes.</summary>
        [FieldOffset(48)]
        public ulong Blocks;

        /// <summary>Zero where the file system does not keep it.</summary>
        [FieldOffset(80)]
        public FileTime Born;

        [FieldOffset(96)]
        public FileTime Changed;

        [FieldOffset(112)]
        public FileTime Modified;
    }

    /// <summary>struct statx_timestamp.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public readonly record struct FileTime(long Seconds, uint Nanoseconds);

    /// <summary>The beginning of struct statfs of 64-bit Linux, padded to its full size.</summary>
    [StructLayout(LayoutKind.Sequential, Size = 128)]
    public struct FileSystemType
    {
        public long Type;
    }

    /// <summary>struct statvfs of 64-bit Linux.</summary>
    [StructLayout(LayoutKind.Sequential, Size = 112)]
    public struct FileSystemStatus
    {
        public ulong BlockBytes;
        public ulong FragmentBytes;
        public ulong Fragments;
        public ulong FragmentsFree;
        public ulong FragmentsAvailable;
        public ulong Files;
        public ulong FilesFree;
        public ulong FilesAvailable;
        public ulong Id;
        public ulong Flags;
        public ulong NameBytesMax;
    }
}
