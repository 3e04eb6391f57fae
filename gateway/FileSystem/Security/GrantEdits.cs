namespace Gateway.FileSystem.Security;

/// <summary>Applies grants to both kinds of ACL. A directory passes them on to what is created in it (ADR 56).</summary>
internal static class GrantEdits
{
    private const uint OwnerExecute = Permissions.Execute << 6;
    private const uint MaskWrite = Permissions.Write << 3;
    private const AccessMask Reading = AccessMask.FileRead | AccessMask.FileExecute;
    private const AccessMask Writing = AccessMask.FileAll & ~(AccessMask.WriteDacl | AccessMask.WriteOwner);

    /// <summary>Null if an ACL would have too many entries.</summary>
    /// <param name="replaces">Only the owner and the given trustees are left.</param>
    public static PosixAcls? Apply(PosixAcls lists, IReadOnlyList<Grant> grants, bool replaces, uint gid, bool isDirectory)
    {
        // A file stays executable or not, as with X in chmod.
        var allowed = isDirectory || (lists.Access.Mode & OwnerExecute) != 0 ? 7u : 6u;
        var access = lists.Origin == ListOrigin.ParentReadOnly && !replaces ? EditBelowMode(lists.Access) : Edit(lists.Access);
        if (access is null) return null;
        if (!isDirectory) return lists with { Access = access };

        return Edit(lists.Default ?? lists.Access) is { } inherited ? lists with { Access = access, Default = inherited } : null;

        // The entries follow the parent, and the mode keeps the right to write from them.
        PosixAcl? EditBelowMode(PosixAcl list) => Edit(list.IsMinimal ? list : list.WithMode(list.Mode | MaskWrite)) is { } edited
            ? edited.WithMode(edited.Mode & ~PosixInheritance.SharedWrite)
            : null;

        PosixAcl? Edit(PosixAcl list)
        {
            var edited = new GrantList(replaces ? PosixAcl.OfMode(allowed << 6) : list, gid);
            foreach (var grant in grants) edited.Set(grant.Trustee, grant.Level is null ? null : grant.Bits & allowed);
            return edited.ToAcl();
        }
    }

    /// <summary>All other entries stay, with their flags and in their order. Null if the DACL would be too long.</summary>
    /// <remarks>In one that follows its parent, the grants are inherited. Entries of its own stay, unless they allow more.</remarks>
    public static SecurityDescriptor? Apply(SecurityDescriptor descriptor, IReadOnlyList<Grant> grants, SidMap sids, bool isDirectory)
    {
        var follows = descriptor.Origin.Follows;
        var flags = (isDirectory ? AceFlags.ObjectInherit | AceFlags.ContainerInherit : 0) | (follows ? AceFlags.Inherited : 0);

        // No DACL grants everything.
        List<AccessControlEntry> entries = descriptor.Dacl is { } dacl
            ? [.. dacl.Entries]
            : [new(AceType.AccessAllowed, flags, AccessMask.FileAll, WellKnownSids.Everyone)];
        foreach (var (trustee, level) in grants)
        {
            var sid = trustee.ToSid(sids);
            entries.RemoveAll(entry => (entry.Sid.Equals(sid) || entry.Sid.Equals(ClientSids.Show(sid, sids)))
                && (!follows || entry.IsInherited || (entry.Allows && level != AccessLevel.Write)));
            if (level is { } given) Add(entries, trustee.Kind, given, new(AceType.AccessAllowed, flags, RightsOf(given), sid));
        }

        var edited = new AccessControlList(entries);
        return edited.IsTooLong ? null : descriptor with { Dacl = edited, Control = descriptor.Control | SecurityControl.DaclPresent };
    }

    private static AccessMask RightsOf(AccessLevel level) =>
        level == AccessLevel.Write ? Writing : level == AccessLevel.Read ? Reading : AccessMask.None;

    private static void Add(List<AccessControlEntry> entries, TrusteeKind kind, AccessLevel level, AccessControlEntry allowed)
    {
        if (level != AccessLevel.None) entries.Add(allowed);
        if (kind != TrusteeKind.User || level == AccessLevel.Write) return;

        // As in a POSIX ACL, the entry of a user decides alone, whatever the groups may do. Explicit entries come before inherited ones.
        var at = allowed.IsInherited ? entries.FindLastIndex(entry => !entry.IsInherited) + 1 : 0;
        entries.Insert(at, allowed with { Type = AceType.AccessDenied, Mask = Writing & ~allowed.Mask });
    }
}
