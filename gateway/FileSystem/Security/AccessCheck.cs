namespace Gateway.FileSystem.Security;

/// <summary>The access check of MS-DTYP 2.5.3.2: decides whether a token gets the rights that it requests.</summary>
/// <remarks>
/// The entries are evaluated in their stored order, canonical or not: the first that mentions a right decides it. So a deny entry does not
/// revoke what an earlier entry granted. Uid 0 may do everything, as over NFS.
/// </remarks>
public static class AccessCheck
{
    /// <summary>The owner's implicit rights. They apply unless the DACL has an entry for OWNER RIGHTS.</summary>
    private const AccessMask ImplicitOfOwner = AccessMask.ReadControl | AccessMask.WriteDacl;

    private const AccessMask Generic =
        AccessMask.GenericAll | AccessMask.GenericExecute | AccessMask.GenericRead | AccessMask.GenericWrite;

    /// <summary>Replaces generic rights by the file rights they stand for (MS-DTYP 2.4.3, MS-SMB2 2.2.13.1).</summary>
    public static AccessMask MapGeneric(AccessMask mask)
    {
        if ((mask & Generic) == 0) return mask;

        var mapped = mask & ~Generic;
        if ((mask & AccessMask.GenericRead) != 0) mapped |= AccessMask.FileRead;
        if ((mask & AccessMask.GenericWrite) != 0) mapped |= AccessMask.FileWrite;
        if ((mask & AccessMask.GenericExecute) != 0) mapped |= AccessMask.FileExecute;
        if ((mask & AccessMask.GenericAll) != 0) mapped |= AccessMask.FileAll;
        return mapped;
    }

    public static AccessControlEntry MapGeneric(AccessControlEntry entry) =>
        (entry.Mask & Generic) == 0 ? entry : entry with { Mask = MapGeneric(entry.Mask) };

    /// <summary>All rights that the descriptor alone grants: the result of MAXIMUM_ALLOWED.</summary>
    public static AccessMask Granted(SecurityDescriptor descriptor, SecurityToken token)
    {
        if (token.IsAdministrator) return AccessMask.FileAll | AccessMask.AccessSystemSecurity;
        if (descriptor.Dacl is not { } dacl) return GrantedWithoutList(descriptor, token);

        var isOwner = IsOwner(descriptor, token);
        var granted = isOwner && !HasOwnerRightsEntry(dacl) ? ImplicitOfOwner : AccessMask.None;
        var denied = AccessMask.None;
        foreach (var entry in dacl.Entries)
        {
            if (!entry.IsEffective || !Matches(entry, token, isOwner)) continue;

            var mask = MapGeneric(entry.Mask);
            if (entry.Allows) granted |= mask & ~denied;
            else if (entry.Denies) denied |= mask & ~granted;
        }

        if (descriptor.IsExecutableByReaders && (granted & AccessMask.ReadData) != 0) granted |= AccessMask.Execute;

        // Like a privilege, this is not subject to deny entries.
        if (token.ManagesPermissions) granted |= SecurityToken.ManagingRights;
        return granted & AccessMask.FileAll;
    }

    /// <summary>
    /// All rights on an inode that was found in <paramref name="directory"/> (MS-FSA 2.1.5.1.2.1). The directory is null for the root of a
    /// share.
    /// </summary>
    /// <remarks>
    /// A user that found the inode may read its attributes. A user that may delete children of the directory may delete the inode. If the
    /// directory has permission bits only, so may the inode's owner with write access to the directory; the sticky bit denies it to others.
    /// </remarks>
    public static AccessMask Granted(SecurityDescriptor descriptor, SecurityDescriptor? directory, SecurityToken token)
    {
        var granted = Granted(descriptor, token) | AccessMask.ReadAttributes;
        if ((granted & AccessMask.Delete) != 0) return granted;

        var around = directory is null ? granted : Granted(directory, token);
        var mayDelete = (around & AccessMask.DeleteChild) != 0
            || (directory is { IsFromMode: true } && (around & AccessMask.WriteData) != 0 && IsOwner(descriptor, token));
        return mayDelete ? granted | AccessMask.Delete : granted;
    }

    /// <summary>
    /// True when the descriptor alone grants all of <paramref name="desired"/>; <paramref name="granted"/> is then the access of the open.
    /// MAXIMUM_ALLOWED adds all other granted rights, but a right that is requested explicitly must still be granted.
    /// </summary>
    public static bool Allows(SecurityDescriptor descriptor, SecurityToken token, AccessMask desired, out AccessMask granted) =>
        Allows(Granted(descriptor, token), desired, out granted);

    /// <summary>The same when the available rights are already known.</summary>
    public static bool Allows(AccessMask available, AccessMask desired, out AccessMask granted)
    {
        granted = MapGeneric(desired & ~AccessMask.MaximumAllowed);
        if ((granted & ~available) != 0)
        {
            granted = AccessMask.None;
            return false;
        }

        // Access to the SACL must be requested explicitly: it comes from a privilege, not from the descriptor.
        if ((desired & AccessMask.MaximumAllowed) != 0) granted |= available & AccessMask.FileAll;
        return true;
    }

    /// <summary>
    /// True when the descriptor grants full read access: content or entries, extended attributes, attributes and the descriptor itself. The
    /// right to read attributes that comes from the directory (MS-FSA 2.1.5.1.2.1) does not count.
    /// </summary>
    public static bool AllowsReading(SecurityDescriptor descriptor, SecurityToken token)
    {
        const AccessMask Reading = AccessMask.FileRead & ~AccessMask.Synchronize;
        return (Granted(descriptor, token) & Reading) == Reading;
    }

    /// <summary>
    /// True when the token may traverse the directory. The owner always may: a Windows server never refuses that, and owners can grant
    /// themselves any right.
    /// </summary>
    public static bool AllowsTraversal(SecurityDescriptor directory, SecurityToken token) =>
        (Granted(directory, token) & AccessMask.Execute) != 0 || IsOwner(directory, token);

    /// <summary>
    /// True when a token with WRITE_OWNER may assign <paramref name="owner"/>: itself or one of its groups, or any owner if it is an
    /// administrator (MS-DTYP 2.5.3.4.4; STATUS_INVALID_OWNER otherwise).
    /// </summary>
    public static bool AllowsOwner(Sid owner, SecurityToken token) => token.ManagesPermissions || token.Contains(owner);

    public static bool IsOwner(SecurityDescriptor descriptor, SecurityToken token) =>
        descriptor.Owner is { } owner && token.Contains(owner);

    // A missing DACL gives everyone everything.
    private static AccessMask GrantedWithoutList(SecurityDescriptor descriptor, SecurityToken token) =>
        !token.Caller.MustBeNamed || IsOwner(descriptor, token) ? AccessMask.FileAll
        : token.ManagesPermissions ? SecurityToken.ManagingRights
        : AccessMask.None;

    private static bool Matches(AccessControlEntry entry, SecurityToken token, bool isOwner) =>
        token.Matches(entry) || (isOwner && entry.Sid.Equals(WellKnownSids.OwnerRights));

    private static bool HasOwnerRightsEntry(AccessControlList dacl)
    {
        foreach (var entry in dacl.Entries)
        {
            if (entry.IsEffective && entry.Sid.Equals(WellKnownSids.OwnerRights)) return true;
        }

        return false;
    }
}
