using Microsoft.Win32.SafeHandles;

namespace Gateway.Replication.Disks;

/// <summary>
/// Where Btrfs is unlike other file systems: it overwrites blocks by writing them elsewhere, keeps an extent whole until
/// nothing of it is in use, and counts space as free only with its next commit, half a minute later.
/// </summary>
/// <remarks>Whatever it refuses is left as it is: it costs space or time then, and is no reason not to start.</remarks>
internal static unsafe class Btrfs
{
    // statfs(2)
    private const long Magic = 0x9123683E;

    /// <summary>FS_IOC_GETFLAGS and FS_IOC_SETFLAGS of 64-bit Linux, which read and write an int all the same.</summary>
    private const nuint GetFlags = 0x80086601;
    private const nuint SetFlags = 0x40086602;

    /// <summary>FS_NOCOW_FL.</summary>
    private const int NoCopyOnWrite = 0x00800000;

    /// <summary>BTRFS_IOC_START_SYNC.</summary>
    private const nuint BeginCommit = 0x80089418;

    public static bool Holds(SafeFileHandle file) => Libc.FStatFs(file, out var status) == 0 && status.Type == Magic;

    /// <summary>
    /// Disables copy-on-write for new files in an empty directory. Otherwise a preallocated journal segment would
    /// reserve nothing, and a full disk would stop the node. This also disables Btrfs checksums; all our data has its own.
    /// </summary>
    public static void WriteInPlace(SafeFileHandle directory)
    {
        long flags = 0;
        if (Libc.Control(directory, GetFlags, &flags) != 0) return;
        flags |= NoCopyOnWrite;
        _ = Libc.Control(directory, SetFlags, &flags);
    }

    /// <summary>Begins a commit, and does not wait for it.</summary>
    public static void StartCommit(SafeFileHandle directory)
    {
        long transaction = 0;
        _ = Libc.Control(directory, BeginCommit, &transaction);
    }
}
