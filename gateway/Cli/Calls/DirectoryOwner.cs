using System.Runtime.InteropServices;

namespace Gateway.Cli.Calls;

/// <summary>Root must not write a gateway's files: they would belong to root, and the gateway could no longer read them.</summary>
internal static partial class DirectoryOwner
{
    private const int StatusBytes = 256;
    private const int OwnerOffset = 20;
    private const uint OwnerMask = 0x8;
    private const int CurrentDirectory = -100; // AT_FDCWD

    /// <summary>The uid of the directory's owner, if this process is root's and the directory is not; otherwise null.</summary>
    public static uint? FindOtherThanRoot(string directory)
    {
        Span<byte> status = stackalloc byte[StatusBytes];
        if (!Environment.IsPrivilegedProcess || StatX(CurrentDirectory, directory, 0, OwnerMask, status) != 0) return null;

        var owner = BitConverter.ToUInt32(status[OwnerOffset..]);
        return owner == 0 ? null : owner;
    }

    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int StatX(int directory, string path, int flags, uint mask, Span<byte> status);
}
