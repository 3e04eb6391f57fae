using System.Runtime.InteropServices;
using Gateway.FileSystem;
using Microsoft.Win32.SafeHandles;

namespace Gateway.Cluster.Extraction;

/// <summary>
/// System calls on one name in an open directory. Names are bytes, which need not be UTF-8. No call follows a symbolic link or replaces
/// a file. Failures are <see cref="IOException"/>s whose <see cref="Exception.HResult"/> is the error number, as in the runtime.
/// </summary>
internal static partial class LocalFiles
{
    public const uint PrivateDirectory = 0x1C0;

    private const uint PrivateFile = 0x180;
    private const int CurrentDirectory = -100;
    private const int CloseOnExec = 0x80000;
    private const int WriteNew = 1 | 0x40 | 0x80;
    private const int LinkItself = 0x100;
    private const int NoSuchFile = 2;
    private const int NoData = 61;
    private const int NotSupported = 95;

    private static bool IsArm => RuntimeInformation.ProcessArchitecture is Architecture.Arm64 or Architecture.Arm;

    private static int OnlyDirectory => IsArm ? 0x4000 : 0x10000;

    private static int NoFollow => IsArm ? 0x8000 : 0x20000;

    /// <summary>ENOSPC, EDQUOT.</summary>
    public static bool IsFull(IOException error) => error.HResult is 28 or 122;

    /// <summary>The error concerns the whole file system and not one name: it is full, EIO or EROFS.</summary>
    public static bool IsFatal(IOException error) => IsFull(error) || error.HResult is 5 or 30;

    /// <summary>Opens a path that the user gave, which may lead through symbolic links.</summary>
    public static SafeFileHandle OpenDirectory(string path) => Own(Open(path, OnlyDirectory | CloseOnExec, 0), path);

    /// <summary>The owner of a path, and what distinguishes its inode from all others (statx(2)).</summary>
    public static (uint Uid, (ulong Device, ulong Inode) Identity) Describe(string path)
    {
        const uint ownerAndInode = 0x8 | 0x100;
        Span<byte> status = stackalloc byte[256];
        Check(StatX(CurrentDirectory, path, 0, ownerAndInode, status), path);
        return (BitConverter.ToUInt32(status[20..]), (BitConverter.ToUInt64(status[136..]), BitConverter.ToUInt64(status[32..])));
    }

    public static SafeFileHandle CreateDirectory(SafeFileHandle parent, ReadOnlySpan<byte> name)
    {
        Check(MkDirAt(parent, [.. name, 0], PrivateDirectory), "mkdir");
        return Own(OpenAt(parent, [.. name, 0], OnlyDirectory | NoFollow | CloseOnExec, 0), "open");
    }

    public static SafeFileHandle CreateFile(SafeFileHandle parent, ReadOnlySpan<byte> name) =>
        Own(OpenAt(parent, [.. name, 0], WriteNew | CloseOnExec, PrivateFile), "create");

    public static void CreateSymbolicLink(SafeFileHandle parent, ReadOnlySpan<byte> name, ReadOnlySpan<byte> target)
    {
        if (target.Contains((byte)0)) throw new IOException("the target of the symbolic link contains a NUL byte");

        Check(SymLinkAt([.. target, 0], parent, [.. name, 0]), "symlink");
    }

    /// <summary>Gives a file another name. False if the file does not exist.</summary>
    public static bool TryLink(SafeFileHandle from, ReadOnlySpan<byte> name, SafeFileHandle to, ReadOnlySpan<byte> newName)
    {
        if (LinkAt(from, [.. name, 0], to, [.. newName, 0], 0) == 0) return true;

        return Marshal.GetLastPInvokeError() == NoSuchFile ? false : throw Failure("link");
    }

    public static void RemoveIfExists(SafeFileHandle parent, ReadOnlySpan<byte> name)
    {
        if (UnlinkAt(parent, [.. name, 0], 0) != 0 && Marshal.GetLastPInvokeError() != NoSuchFile) throw Failure("unlink");
    }

    /// <summary>False if this user may not set these ids, or they are not valid here.</summary>
    public static bool TrySetOwner(SafeFileHandle parent, ReadOnlySpan<byte> name, uint uid, uint gid)
    {
        // The highest id would mean "unchanged".
        if (uid == uint.MaxValue || gid == uint.MaxValue) return false;
        if (ChOwnAt(parent, [.. name, 0], uid, gid, LinkItself) == 0) return true;

        var failure = Failure("chown");
        return IsFatal(failure) ? throw failure : false;
    }

    public static void SetMode(SafeFileHandle file, uint mode) => Check(ChMod(file, mode), "chmod");

    public static void SetTimes(SafeFileHandle parent, ReadOnlySpan<byte> name, Timestamp access, Timestamp modify)
    {
        ReadOnlySpan<long> times = [access.Seconds, access.SubsecondNanoseconds, modify.Seconds, modify.SubsecondNanoseconds];
        Check(UTimensAt(parent, [.. name, 0], times, LinkItself), "utimensat");
    }

    public static void RemoveDefaultAcl(SafeFileHandle directory)
    {
        if (RemoveXAttr(directory, "system.posix_acl_default") != 0 && Marshal.GetLastPInvokeError() is not (NoData or NotSupported))
            throw Failure("removexattr");
    }

    /// <summary>Makes the whole file system durable, and reports writes that failed in the background.</summary>
    public static void Flush(SafeFileHandle directory) => Check(SyncFs(directory), "syncfs");

    [LibraryImport("libc", EntryPoint = "geteuid")]
    public static partial uint GetUserId();

    private static SafeFileHandle Own(int descriptor, string what) =>
        descriptor >= 0 ? new SafeFileHandle(descriptor, ownsHandle: true) : throw Failure(what);

    private static void Check(int result, string what)
    {
        if (result != 0) throw Failure(what);
    }

    private static IOException Failure(string what)
    {
        var error = Marshal.GetLastPInvokeError();
        return new IOException($"{what}: {Marshal.GetPInvokeErrorMessage(error)}", error);
    }

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags, uint mode);

    [LibraryImport("libc", EntryPoint = "statx", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int StatX(int directory, string path, int flags, uint mask, Span<byte> status);

    [LibraryImport("libc", EntryPoint = "openat", SetLastError = true)]
    private static partial int OpenAt(SafeFileHandle directory, ReadOnlySpan<byte> name, int flags, uint mode);

    [LibraryImport("libc", EntryPoint = "mkdirat", SetLastError = true)]
    private static partial int MkDirAt(SafeFileHandle directory, ReadOnlySpan<byte> name, uint mode);

    [LibraryImport("libc", EntryPoint = "symlinkat", SetLastError = true)]
    private static partial int SymLinkAt(ReadOnlySpan<byte> target, SafeFileHandle directory, ReadOnlySpan<byte> name);

    [LibraryImport("libc", EntryPoint = "linkat", SetLastError = true)]
    private static partial int LinkAt(
        SafeFileHandle from, ReadOnlySpan<byte> name, SafeFileHandle to, ReadOnlySpan<byte> newName, int flags);

    [LibraryImport("libc", EntryPoint = "unlinkat", SetLastError = true)]
    private static partial int UnlinkAt(SafeFileHandle directory, ReadOnlySpan<byte> name, int flags);

    [LibraryImport("libc", EntryPoint = "fchownat", SetLastError = true)]
    private static partial int ChOwnAt(SafeFileHandle directory, ReadOnlySpan<byte> name, uint uid, uint gid, int flags);

    [LibraryImport("libc", EntryPoint = "fchmod", SetLastError = true)]
    private static partial int ChMod(SafeFileHandle file, uint mode);

    [LibraryImport("libc", EntryPoint = "utimensat", SetLastError = true)]
    private static partial int UTimensAt(SafeFileHandle directory, ReadOnlySpan<byte> name, ReadOnlySpan<long> times, int flags);

    [LibraryImport("libc", EntryPoint = "fremovexattr", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int RemoveXAttr(SafeFileHandle file, string name);

    [LibraryImport("libc", EntryPoint = "syncfs", SetLastError = true)]
    private static partial int SyncFs(SafeFileHandle file);
}
