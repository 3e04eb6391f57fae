using Gateway.FileSystem.Tables;

namespace Gateway.FileSystem;

/// <summary>Checks by POSIX mode bits. What an inode has besides, <see cref="Security.InodeAccess"/> knows.</summary>
internal static class Permissions
{
    public const uint SetUid = 0x800;
    public const uint SetGid = 0x400;
    public const uint Sticky = 0x200;
    public const uint All = 0xFFF;
    public const uint Read = 4;
    public const uint Write = 2;
    public const uint Execute = 1;

    /// <summary>Write permission of anybody.</summary>
    public const uint AnyWrite = 0x92;

    private const uint GroupExecute = 0x8;
    private const uint AnyExecute = 0x49;

    /// <summary>True when all the wanted rwx bits are granted. Root needs one execute bit to execute a file.</summary>
    public static bool Allow(in Inode inode, in Caller caller, uint wanted)
    {
        if (caller.IsTrusted) return true;
        if (caller.IsRoot) return (wanted & Execute) == 0 || inode.IsDirectory || (inode.Mode & AnyExecute) != 0;

        var shift = caller.Uid == inode.Uid ? 6 : caller.IsMember(inode.Gid) ? 3 : 0;
        return ((uint)(inode.Mode >> shift) & wanted) == wanted;
    }

    public static bool IsOwner(in Inode inode, in Caller caller) => caller.IsUnbound || caller.Uid == inode.Uid;

    /// <summary>Writing, or giving away, takes set-user-id and set-group-id from a file.</summary>
    public static ushort WithoutPrivileges(ushort mode) =>
        (ushort)(mode & ~(SetUid | ((mode & GroupExecute) != 0 ? SetGid : 0)));
}
