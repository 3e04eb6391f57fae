using Gateway.FileSystem.Access;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Services;

namespace Gateway.FileSystem.Opens;

/// <summary>
/// The rights of an open (MS-FSA 2.1.5.1.2.1 and MS-SMB2 3.3.5.9), by the descriptor of the file and, for deletion, that of its
/// directory.
/// </summary>
internal static class OpenRights
{
    /// <summary>Bits that are not defined as rights (MS-SMB2 2.2.13.1).</summary>
    private const AccessMask Undefined = (AccessMask)0x0CE0FE00;

    private const AccessMask DataWrites = AccessMask.WriteData | AccessMask.AppendData;

    /// <summary>The rights that a read-only share never grants.</summary>
    public const AccessMask Writes = InodeAccess.Writes;

    /// <summary>Ok, or the status for rights that are never granted.</summary>
    public static FileStatus Check(AccessMask wanted, SecurityToken token)
    {
        if (wanted == AccessMask.None || (wanted & Undefined) != 0) return FileStatus.AccessDenied;
        return (wanted & AccessMask.AccessSystemSecurity) != 0 && !token.IsAdministrator
            ? FileStatus.PrivilegeNotHeld
            : FileStatus.Ok;
    }

    /// <summary>All rights that the caller may have on an existing file.</summary>
    /// <param name="directory">The directory where the file was found; null for the root.</param>
    public static async ValueTask<(FileStatus Status, AccessMask Rights)> MaximalAsync(
        TreeServices tree, OpenRequest request, InodeAttributes inode, InodeId? directory, CancellationToken cancellation)
    {
        if (request.Maximal is { } known) return (FileStatus.Ok, known);

        var (status, rights) = await GrantedAsync(tree, inode.Inode, directory, request.Token, cancellation);
        return (status, Maximal(rights, inode, request.ReadOnlyShare));
    }

    /// <summary>The same when it is known what the descriptors grant.</summary>
    public static AccessMask Maximal(AccessMask rights, in InodeAttributes inode, bool readOnlyShare)
    {
        // This right has no meaning for a file and no mode bit. But it is part of "all rights", which clients often request.
        if (!inode.HasDescriptor && inode.Type != InodeType.Directory && (rights & AccessMask.WriteData) != 0)
            rights |= AccessMask.DeleteChild;
        return Limit(rights, inode, readOnlyShare);
    }

    /// <summary>The rights that the descriptors of an inode and of its directory grant to the caller.</summary>
    public static async ValueTask<(FileStatus Status, AccessMask Rights)> GrantedAsync(
        TreeServices tree, InodeId inode, InodeId? directory, SecurityToken token, CancellationToken cancellation)
    {
        DescriptorResult around = default;
        if (directory is { } above)
        {
            around = await tree.Security.ReadDescriptorAsync(above, cancellation);
            if (around.Descriptor is null) return (around.Status, AccessMask.None);
        }

        return await GrantedBelowAsync(tree, inode, around.Descriptor, token, cancellation, directory);
    }

    /// <summary>The same when the descriptor of the directory has been read.</summary>
    public static async ValueTask<(FileStatus Status, AccessMask Rights)> GrantedBelowAsync(
        TreeServices tree, InodeId inode, SecurityDescriptor? directory, SecurityToken token, CancellationToken cancellation,
        InodeId? foundIn = null)
    {
        var own = await tree.Security.ReadDescriptorAsync(inode, cancellation);
        if (own.Descriptor is not { } descriptor) return (own.Status, AccessMask.None);

        var rights = AccessCheck.Granted(descriptor, directory, token) & AccessMask.FileAll;
        return (FileStatus.Ok, tree.Security.Limit(inode, foundIn, token, rights));
    }

    /// <summary>Removes the rights that the read-only attribute or a read-only share takes away.</summary>
    public static AccessMask Limit(AccessMask rights, in InodeAttributes inode, bool readOnlyShare)
    {
        if (inode.Type != InodeType.Directory && (inode.Dos & DosAttributes.ReadOnly) != 0) rights &= ~DataWrites;
        return readOnlyShare ? rights & ~Writes : rights;
    }

    /// <summary>The granted part of the requested rights. AccessDenied when one is missing.</summary>
    public static FileStatus Grant(OpenRequest request, AccessMask maximal, out AccessMask granted)
    {
        var wanted = AccessCheck.MapGeneric(request.Access);
        granted = wanted & ~AccessMask.MaximumAllowed;
        var needed = granted & ~AccessMask.AccessSystemSecurity;
        if (Overwrites(request.Disposition)) needed |= AccessMask.WriteData;
        if ((needed & ~maximal) != 0) return FileStatus.AccessDenied;
        if ((wanted & AccessMask.MaximumAllowed) != 0) granted |= maximal;

        // Closing the handle deletes the file, so the open needs the right to delete.
        return (request.Options & OpenOptions.DeleteOnClose) != 0 && (granted & AccessMask.Delete) == 0
            ? FileStatus.InvalidArgument
            : FileStatus.Ok;
    }

    public static bool Overwrites(OpenDisposition disposition) =>
        disposition is OpenDisposition.Supersede or OpenDisposition.Overwrite or OpenDisposition.OverwriteIf;
}
