namespace Gateway.FileSystem.Security;

/// <summary>The descriptor of a new file or directory: CreateSecurityDescriptor, MS-DTYP 2.5.3.4.</summary>
/// <remarks>
/// Of the variants that the specification allows, this is the one for a file system. The token needs no default DACL: if nothing is given
/// or inherited, the new inode gets the permission bits of its directory (ADR 11), and its descriptor is derived from them
/// (<see cref="ModeMapping"/>). A change of the parent does not propagate to existing children; the client walks the tree.
/// </remarks>
public static class Inheritance
{
    /// <summary>
    /// The descriptor for a child of <paramref name="parent"/>. Null when none was given, and the directory has no descriptor or nothing
    /// that this kind of child inherits: its default ACL or its permission bits then apply.
    /// </summary>
    /// <param name="parent">The descriptor of the directory.</param>
    /// <param name="given">The descriptor that the creator requests, if any.</param>
    /// <param name="creator">Becomes the owner unless another one is given.</param>
    /// <param name="directory">True if the child is a directory.</param>
    /// <param name="parentGroup">The group of a directory with the set-group-id bit, which the child inherits.</param>
    public static SecurityDescriptor? ForChild(
        SecurityDescriptor parent, SecurityDescriptor? given, SecurityToken creator, bool directory, Sid? parentGroup = null)
    {
        if (given is null && parent.IsFromMode) return null;

        var owner = given?.Owner ?? creator.User;
        var group = given?.Group ?? parentGroup ?? creator.PrimaryGroup;
        var child = given?.Canonical() ?? new SecurityDescriptor { Control = SecurityControl.SelfRelative };
        if (!child.HasDacl)
        {
            var inherited = Inherited(parent, owner, group, directory);
            if (inherited is null && given is null) return null;
            child = inherited is null
                ? WithoutDacl(child, owner)
                : child with { Dacl = inherited, Control = child.Control | SecurityControl.DaclPresent | AutoInherited(parent) };
        }

        return child with { Owner = owner, Group = group };
    }

    /// <summary>True when children of this kind inherit at least one entry of the DACL.</summary>
    public static bool HasInheritable(SecurityDescriptor parent, bool directory)
    {
        if (parent.Dacl is not { } dacl) return false;
        foreach (var entry in dacl.Entries)
        {
            if (PassesOn(entry.Flags, directory)) return true;
        }

        return false;
    }

    /// <summary>The inherited entries (MS-DTYP 2.5.3.4.3); null when there are none.</summary>
    private static AccessControlList? Inherited(SecurityDescriptor parent, Sid owner, Sid group, bool directory)
    {
        if (parent.Dacl is not { } dacl || !HasInheritable(parent, directory)) return null;

        // The flag follows the parent's: without it, a client could not distinguish inherited entries from explicit ones and would sort
        // them wrongly.
        var mark = AutoInherited(parent) != 0 ? AceFlags.Inherited : AceFlags.None;
        var entries = new List<AccessControlEntry>();
        foreach (var entry in dacl.Entries)
        {
            if (PassesOn(entry.Flags, directory)) Inherit(entry, owner, group, directory, mark, entries);
        }

        // Substitution can make entries longer. An ACL that no longer fits is not truncated, which could drop a deny entry: only the owner
        // gets access to the child.
        var list = new AccessControlList(entries);
        return list.IsTooLong ? OwnerOnly(owner) : list;
    }

    private static void Inherit(
        AccessControlEntry entry, Sid owner, Sid group, bool directory, AceFlags mark, List<AccessControlEntry> into)
    {
        var sid = entry.Sid.Equals(WellKnownSids.CreatorOwner) ? owner
            : entry.Sid.Equals(WellKnownSids.CreatorGroup) ? group
            : entry.Sid;
        var effective = AccessCheck.MapGeneric(entry) with { Sid = sid, Flags = Audited(entry.Flags) | mark };
        if (!directory || (entry.Flags & AceFlags.NoPropagateInherit) != 0)
        {
            into.Add(effective);
            return;
        }

        var flags = Audited(entry.Flags) | (entry.Flags & (AceFlags.ObjectInherit | AceFlags.ContainerInherit)) | mark;
        if ((entry.Flags & AceFlags.ContainerInherit) == 0)
        {
            // For files only: the directory passes the entry on, and is not affected by it.
            into.Add(entry with { Flags = flags | AceFlags.InheritOnly });
            return;
        }

        if (effective.Sid.Equals(entry.Sid) && effective.Mask == entry.Mask)
        {
            into.Add(effective with { Flags = flags });
            return;
        }

        // An entry that is substituted for this directory must reach the next one unchanged, which takes two entries.
        into.Add(effective);
        into.Add(entry with { Flags = flags | AceFlags.InheritOnly });
    }

    private static bool PassesOn(AceFlags flags, bool directory) => directory
        ? (flags & AceFlags.ContainerInherit) != 0
            || (flags & (AceFlags.ObjectInherit | AceFlags.NoPropagateInherit)) == AceFlags.ObjectInherit
        : (flags & AceFlags.ObjectInherit) != 0;

    private static AceFlags Audited(AceFlags flags) => flags & (AceFlags.SuccessfulAccess | AceFlags.FailedAccess);

    private static SecurityControl AutoInherited(SecurityDescriptor parent) => parent.Control & SecurityControl.DaclAutoInherited;

    /// <summary>
    /// A descriptor without a DACL, and nothing to inherit: the owner gets full control, as from the default DACL of a token.
    /// </summary>
    private static SecurityDescriptor WithoutDacl(SecurityDescriptor child, Sid owner) => child with
    {
        Dacl = OwnerOnly(owner),
        Control = child.Control | SecurityControl.DaclPresent,
    };

    private static AccessControlList OwnerOnly(Sid owner) => new(
        new AccessControlEntry(AceType.AccessAllowed, AceFlags.None, AccessMask.FileAll, owner),
        new AccessControlEntry(AceType.AccessAllowed, AceFlags.None, AccessMask.FileAll, WellKnownSids.LocalSystem));
}
