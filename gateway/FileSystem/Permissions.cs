namespace Gateway.FileSystem;

/// <summary>POSIX mode bits.</summary>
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
    public const uint AnyExecute = 0x49;

    /// <summary>Writing, or giving away, takes set-user-id and set-group-id from a file.</summary>
    public static ushort WithoutPrivileges(ushort mode) =>
        (ushort)(mode & ~(SetUid | ((mode & GroupExecute) != 0 ? SetGid : 0)));
}
