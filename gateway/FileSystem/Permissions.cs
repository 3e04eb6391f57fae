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

    /// <summary>The rwx bits of the owner.</summary>
    public const uint OfOwner = 0x1C0;

    /// <summary>The write bits of owner, group and others.</summary>
    public const uint AnyWrite = 0x92;

    private const uint GroupExecute = 0x8;
    public const uint AnyExecute = 0x49;

    /// <summary>A write or a change of owner clears set-user-id and set-group-id.</summary>
    public static ushort WithoutPrivileges(ushort mode) =>
        (ushort)(mode & ~(SetUid | ((mode & GroupExecute) != 0 ? SetGid : 0)));
}
