namespace Gateway.FileSystem.Security;

/// <summary>Converts between permission bits and descriptors.</summary>
public static class ModeMapping
{
    private const uint Read = 4;
    private const uint Write = 2;
    private const uint Execute = 1;
    private const uint Sticky = 0x200;
    private const uint SetGid = 0x400;
    private const uint PermissionBits = 0x1FF;
    private const uint ExecuteBits = 0x49;

    /// <summary>The rights that the write bit requires. With less, NFS would allow something that the DACL does not.</summary>
    private const AccessMask WriteNeeds = AccessMask.WriteData | AccessMask.AppendData;

    public static SecurityDescriptor FromMode(uint uid, uint gid, uint mode, bool directory, SidMap sids) =>
        PosixMapping.ToDescriptor(new PosixAcls(PosixAcl.OfMode(mode), null), uid, gid, (mode & Sticky) != 0, directory, sids);

    /// <summary>
    /// The permission bits closest to the DACL that grant no user more than it does: 0777, and the sticky bit when users other than the
    /// owner may add to a directory but not remove from it. Set-user-id and set-group-id are never included.
    /// </summary>
    public static uint ToMode(SecurityDescriptor descriptor, SidMap sids, uint uid, uint gid, bool directory)
    {
        if (descriptor.Dacl is not { } dacl) return PermissionBits;

        var certain = new CertainRights(dacl, sids, uid, gid, descriptor.Owner);
        var ofGroup = certain.OfGroup();
        var ofOther = certain.OfOthers();
        var mode = (Bits(certain.OfOwner()) << 6) | (Bits(ofGroup) << 3) | Bits(ofOther);
        return directory && (AddsOnly(ofGroup) || AddsOnly(ofOther)) ? mode | Sticky : mode;
    }

    /// <summary>The bits of a new inode in a directory that has permission bits only (ADR 11).</summary>
    public static uint Inherited(uint directoryMode, bool directory) =>
        directoryMode & (directory ? PermissionBits | SetGid : PermissionBits & ~ExecuteBits);

    /// <summary>The rwx bits that these rights cover.</summary>
    internal static uint Bits(AccessMask granted) =>
        ((granted & AccessMask.ReadData) != 0 ? Read : 0)
        | ((granted & WriteNeeds) == WriteNeeds ? Write : 0)
        | ((granted & AccessMask.Execute) != 0 ? Execute : 0);

    private static bool AddsOnly(AccessMask granted) =>
        (granted & WriteNeeds) == WriteNeeds && (granted & AccessMask.DeleteChild) == 0;
}
