using Gateway.FileSystem.Locks;
using Gateway.FileSystem.Security;

namespace Gateway.FileSystem.Opens;

/// <summary>Checks share modes against access (MS-FSA 2.1.5.1.2.2). Runs under the lock of the opened file.</summary>
internal static class SharingRules
{
    private const AccessMask Reads = AccessMask.ReadData | AccessMask.Execute;
    private const AccessMask Writes = AccessMask.WriteData | AccessMask.AppendData;
    private const AccessMask Counts = Reads | Writes | AccessMask.Delete;

    /// <summary>True when an open of the file conflicts with the new one.</summary>
    public static bool Violates(OpenedFile file, InodeId content, AccessMask access, ShareModes share)
    {
        if ((access & Counts) == 0) return false;

        foreach (var present in file.Contents)
        {
            foreach (var open in present.Opens)
            {
                if (present.Inode == content ? Violates(open, access, share) : ViolatesDeletion(open, content != file.Inode, access, share))
                    return true;
            }
        }

        return false;
    }

    /// <summary>An access mask as the access of a share reservation.</summary>
    public static ShareAccess Accessed(AccessMask access) =>
        ((access & Reads) != 0 ? ShareAccess.Read : ShareAccess.None)
        | ((access & Writes) != 0 ? ShareAccess.Write : ShareAccess.None);

    /// <summary>The access that a share mode allows to share reservations.</summary>
    public static ShareAccess Shared(ShareModes share) =>
        ((share & ShareModes.Read) != 0 ? ShareAccess.Read : ShareAccess.None)
        | ((share & ShareModes.Write) != 0 ? ShareAccess.Write : ShareAccess.None);

    public static ShareAccess Denied(ShareModes share) => (ShareAccess.Read | ShareAccess.Write) & ~Shared(share);

    /// <summary>
    /// MS-FSA 2.1.5.1.2.1, for opens of different contents. A file is deleted with its streams, so their opens must share its deletion.
    /// </summary>
    private static bool ViolatesDeletion(Open open, bool isStream, AccessMask access, ShareModes share) =>
        (!isStream && Prevents(open.Access, open.Share, access)) || (!open.IsStream && Prevents(access, share, open.Access));

    private static bool Prevents(AccessMask access, ShareModes share, AccessMask ofFile) =>
        (access & Counts) != 0 && (share & ShareModes.Delete) == 0 && (ofFile & AccessMask.Delete) != 0;

    private static bool Violates(Open open, AccessMask access, ShareModes share)
    {
        if ((open.Access & Counts) == 0) return false;
        return Violates(open, access, share, Writes, ShareModes.Write)
            || Violates(open, access, share, Reads, ShareModes.Read)
            || Violates(open, access, share, AccessMask.Delete, ShareModes.Delete);
    }

    private static bool Violates(Open open, AccessMask access, ShareModes share, AccessMask bits, ShareModes mode) =>
        ((access & bits) != 0 && (open.Share & mode) == 0) || ((open.Access & bits) != 0 && (share & mode) == 0);
}
