namespace Gateway.FileSystem.Security;

/// <summary>Applies grants to both kinds of ACL. A directory passes them on to what is created in it (ADR 43).</summary>
internal static class GrantEdits
{
    private const uint OwnerExecute = Permissions.Execute << 6;
    private const AccessMask Reading = AccessMask.FileRead | AccessMask.FileExecute;
    private const AccessMask Writing = AccessMask.FileAll & ~(AccessMask.WriteDacl | AccessMask.WriteOwner);

    /// <summary>Null if an ACL would have too many entries.</summary>
    /// <param name="replaces">Only the owner and the given trustees are left.</param>
    public static PosixAcls? Apply(PosixAcls lists, IReadOnlyList<Grant> grants, bool replaces, uint gid, bool isDirectory)
    {
        // A file stays executable or not, as with X in chmod.
        var allowed = isDirectory || (lists.Access.Mode & OwnerExecute) != 0 ? 7u : 6u;
        var access = Edit(lists.Access);
        if (!isDirectory) return access is null ? null : new PosixAcls(access, null);

        return access is not null && Edit(lists.Default ?? lists.Access) is { } inherited ? new PosixAcls(access, inherited) : null;

        PosixAcl? Edit(PosixAcl list)
        {
            var edited = new GrantList(replaces ? PosixAcl.OfMode(allowed << 6) : list, gid);
            foreach (var grant in grants) edited.Set(grant.Trustee, grant.Level is null ? null : grant.Bits & allowed);
            return edited.ToAcl();
        }
    }

    /// <summary>All other entries stay, with their flags and in their order. Null if the DACL would be too long.</summary>
    public static SecurityDescriptor? Apply(SecurityDescriptor descriptor, IReadOnlyList<Grant> grants, SidMap sids, bool isDirectory)
    {
        var flags = isDirectory ? AceFlags.ObjectInherit | AceFlags.ContainerInherit : AceFlags.None;

        // No DACL grants everything.
        List<AccessControlEntry> entries = descriptor.Dacl is { } dacl
            ? [.. dacl.Entries]
            : [new(AceType.AccessAllowed, flags, AccessMask.FileAll, WellKnownSids.Everyone)];
        foreach (var (trustee, level) in grants)
        {
            var sid = trustee.ToSid(sids);
            entries.RemoveAll(entry => entry.Sid.Equals(sid) || entry.Sid.Equals(ClientSids.Show(sid, sids)));
            if (level is null) continue;

            // As in a POSIX ACL, the entry of a user decides alone, whatever the groups may do.
            var rights = level == AccessLevel.Write ? Writing : level == AccessLevel.Read ? Reading : AccessMask.None;
            if (trustee.Kind == TrusteeKind.User && level != AccessLevel.Write)
                entries.Insert(0, new AccessControlEntry(AceType.AccessDenied, flags, Writing & ~rights, sid));

            // Windows expects explicit entries before inherited ones.
            var at = entries.FindLastIndex(entry => (entry.Flags & AceFlags.Inherited) == 0) + 1;
            if (rights != AccessMask.None) entries.Insert(at, new AccessControlEntry(AceType.AccessAllowed, flags, rights, sid));
        }

        var edited = new AccessControlList(entries);
        return edited.IsTooLong ? null : descriptor with { Dacl = edited, Control = descriptor.Control | SecurityControl.DaclPresent };
    }
}
