namespace Gateway.FileSystem.Security;

/// <summary>Converts between POSIX ACLs and descriptors.</summary>
/// <remarks>
/// <para>POSIX uses the first class of entries that matches, whereas a DACL accumulates rights. So a class with fewer rights than a wider
/// one gets a deny entry for the difference. The rights of groups accumulate in POSIX too, so a group's deny entry for a right that another
/// group has comes after the allow entries of all groups. Deny entries of groups come after the entries of users, who may be members. For
/// some ACLs (mode 0707, for example) the order is not canonical, because no canonical DACL is equivalent.</para>
/// <para>Deletion depends on the directory: no entry created here grants DELETE.</para>
/// </remarks>
internal static class PosixMapping
{
    private const uint All = 7;

    /// <summary>No user or group has this id. It stands for the owner of a future child.</summary>
    private const uint NoId = uint.MaxValue;

    /// <summary>Any user that can reach an inode may read its attributes.</summary>
    private const AccessMask Always = AccessMask.ReadAttributes | AccessMask.ReadControl | AccessMask.Synchronize;

    /// <summary>The owner may change times, attributes and permissions regardless of the mode.</summary>
    private const AccessMask OwnerAlways = Always | AccessMask.WriteAttributes | AccessMask.WriteDacl | AccessMask.WriteOwner;

    /// <summary>The rights that a bit grants. A missing bit denies them if a wider class has it.</summary>
    private const AccessMask ReadRights = AccessMask.ReadData | AccessMask.ReadExtendedAttributes;

    private const AccessMask WriteRights = AccessMask.WriteData | AccessMask.AppendData | AccessMask.WriteExtendedAttributes;

    private const AceFlags ForChildren = AceFlags.ObjectInherit | AceFlags.ContainerInherit;

    /// <summary>The descriptor that is equivalent to the ACLs.</summary>
    /// <param name="lists">The ACLs of the inode.</param>
    /// <param name="uid">Its owner.</param>
    /// <param name="gid">Its group.</param>
    /// <param name="sticky">True if only owners may remove entries.</param>
    /// <param name="directory">True for a directory.</param>
    /// <param name="sids">The SIDs of the volume.</param>
    public static SecurityDescriptor ToDescriptor(PosixAcls lists, uint uid, uint gid, bool sticky, bool directory, SidMap sids)
    {
        var (owner, group) = (sids.OfUser(uid), sids.OfGroup(gid));
        var entries = new List<AccessControlEntry>(lists.Access.Entries.Length + 2);
        var mark = lists.Origin.Follows ? AceFlags.Inherited : AceFlags.None;

        // A named entry for the owner has no effect while that user is the owner.
        Add(entries, lists.Access, new Names(sids, owner, group, uid), directory, directory && !sticky, mark);
        if (lists.Default is { } inherited)
        {
            var names = new Names(sids, WellKnownSids.CreatorOwner, WellKnownSids.CreatorGroup, NoId);
            Add(entries, inherited, names, directory, directory, ForChildren | AceFlags.InheritOnly | mark);
        }

        return new SecurityDescriptor
        {
            Owner = owner,
            Group = group,
            Dacl = new AccessControlList(entries),
            Control = SecurityControl.SelfRelative | SecurityControl.DaclPresent
                | (lists.Origin == ListOrigin.Undecided ? 0 : SecurityControl.DaclAutoInherited)
                | (lists.Origin.IsOwn ? SecurityControl.DaclProtected : 0),
            IsFromMode = true,
            IsExecutableByReaders = !directory,
        };
    }

    /// <summary>
    /// The POSIX ACLs closest to a DACL that grant no user more than it does; permission bits are too coarse for that. There is a default
    /// ACL only when the inheritable entries cover owner, group and everyone. Otherwise it would grant or deny rights that the DACL leaves
    /// open.
    /// </summary>
    /// <param name="descriptor">The stored descriptor.</param>
    /// <param name="uid">The owner, consistent with the descriptor.</param>
    /// <param name="gid">The group.</param>
    /// <param name="mode">The permission bits.</param>
    /// <param name="sids">The SIDs of the volume.</param>
    public static PosixAcls ToAcls(SecurityDescriptor descriptor, uint uid, uint gid, uint mode, SidMap sids)
    {
        if (descriptor.Dacl is not { } dacl) return new PosixAcls(PosixAcl.OfMode(mode), null);

        var access = ToList(dacl, uid, gid, descriptor.Owner, sids) ?? PosixAcl.OfMode(mode);
        var children = OfChildren(dacl, sids);
        var passedOn = children is null ? null : ToList(children, NoId, NoId, sids.OfUser(NoId), sids);
        return new PosixAcls(access, passedOn) { Origin = descriptor.Origin };
    }

    private static void Add(
        List<AccessControlEntry> entries, PosixAcl list, Names names, bool directory, bool deletes, AceFlags flags)
    {
        uint mask = All, others = 0, ofGroups = 0;
        foreach (var entry in list.Entries)
        {
            if (entry.Tag == PosixTag.Mask) mask = entry.Permissions;
            else if (entry.Tag == PosixTag.Others) others = entry.Permissions;
            else if (IsGroup(entry)) ofGroups |= entry.Permissions;
        }

        var sink = new Sink(entries, flags);
        ofGroups &= mask;
        foreach (var entry in list.Entries)
        {
            var bits = entry.Permissions & mask;
            if (entry.Tag == PosixTag.Owner)
            {
                sink.Deny(names.Owner, Rights((ofGroups | others) & ~entry.Permissions, directory));
                sink.Allow(names.Owner, OwnerAlways | Rights(entry.Permissions, directory));
            }
            else if (entry.Tag == PosixTag.User && entry.Id != names.OwnerId)
            {
                sink.Deny(names.Of(entry), OfWider((ofGroups | others) & ~bits, directory));
                sink.Allow(names.Of(entry), Always | OfWider(bits, deletes));
            }
        }

        foreach (var entry in list.Entries)
        {
            if (IsGroup(entry)) sink.Deny(names.Of(entry), OfWider(others & ~ofGroups, directory));
        }

        foreach (var entry in list.Entries)
        {
            if (IsGroup(entry)) sink.Allow(names.Of(entry), Always | OfWider(entry.Permissions & mask, deletes));
        }

        foreach (var entry in list.Entries)
        {
            if (IsGroup(entry)) sink.Deny(names.Of(entry), OfWider(others & ofGroups & ~(entry.Permissions & mask), directory));
        }

        sink.Allow(WellKnownSids.Everyone, Always | OfWider(others, deletes));
    }

    private static bool IsGroup(PosixEntry entry) => entry.Tag is PosixTag.OwningGroup or PosixTag.Group;

    /// <summary>The rights that the bits give a user other than the owner. Write permission includes changing attributes.</summary>
    private static AccessMask OfWider(uint bits, bool deleting) =>
        Rights(bits, deleting) | ((bits & Permissions.Write) != 0 ? AccessMask.WriteAttributes : AccessMask.None);

    private static AccessMask Rights(uint bits, bool deleting)
    {
        var rights = AccessMask.None;
        if ((bits & Permissions.Read) != 0) rights |= ReadRights;
        if ((bits & Permissions.Write) != 0) rights |= WriteRights | (deleting ? AccessMask.DeleteChild : AccessMask.None);
        if ((bits & Permissions.Execute) != 0) rights |= AccessMask.Execute;
        return rights;
    }

    /// <summary>An ACL with an entry for every user and group in the DACL; null when there are too many.</summary>
    private static PosixAcl? ToList(AccessControlList dacl, uint uid, uint gid, Sid? owner, SidMap sids)
    {
        var users = new SortedSet<uint>();
        var groups = new SortedSet<uint>();
        foreach (var entry in dacl.Entries)
        {
            if (!entry.IsEffective || !(entry.Allows || entry.Denies)) continue;
            if (sids.UidOf(entry.Sid) is { } user) users.Add(user);
            if (sids.GidOf(entry.Sid) is { } group) groups.Add(group);
        }

        users.Remove(uid);
        groups.Remove(gid);
        if (users.Count + groups.Count > PosixAcl.EntriesMax) return null;

        var certain = new CertainRights(dacl, sids, uid, gid, owner);
        List<PosixEntry> wide =
        [
            .. users.Select(id => new PosixEntry(PosixTag.User, ModeMapping.Bits(certain.OfUser(id)), id)),
            new PosixEntry(PosixTag.OwningGroup, ModeMapping.Bits(certain.OfUnnamedMembers(gid))),
            .. groups.Select(id => new PosixEntry(PosixTag.Group, ModeMapping.Bits(certain.OfUnnamedMembers(id)), id)),
        ];
        if (wide.Count > 1) wide.Add(new PosixEntry(PosixTag.Mask, wide.Aggregate(0u, (bits, entry) => bits | entry.Permissions)));
        PosixEntry[] entries =
        [
            new PosixEntry(PosixTag.Owner, ModeMapping.Bits(certain.OfOwner())),
            .. wide,
            new PosixEntry(PosixTag.Others, ModeMapping.Bits(certain.OfUnnamed())),
        ];
        return PosixAcl.TryMake(entries, out var list) ? list : null;
    }

    /// <summary>
    /// The entries that both files and directories inherit at every depth, as they apply to a child. Null unless they cover owner, group
    /// and everyone.
    /// </summary>
    private static AccessControlList? OfChildren(AccessControlList dacl, SidMap sids)
    {
        bool owner = false, group = false, everybody = false;
        var entries = new List<AccessControlEntry>();
        foreach (var entry in dacl.Entries)
        {
            var isForAll = (entry.Flags & (ForChildren | AceFlags.NoPropagateInherit)) == ForChildren;
            if (!isForAll && !(entry.Denies && (entry.Flags & ForChildren) != 0)) continue;

            var sid = entry.Sid;
            if (sid.Equals(WellKnownSids.CreatorOwner)) (owner, sid) = (true, sids.OfUser(NoId));
            else if (sid.Equals(WellKnownSids.CreatorGroup)) (group, sid) = (true, sids.OfGroup(NoId));
            else everybody |= sid.Equals(WellKnownSids.Everyone);
            entries.Add(entry with { Sid = sid, Flags = AceFlags.None });
        }

        return owner && group && everybody ? new AccessControlList(entries) : null;
    }

    /// <summary>The SIDs for the entries of an ACL.</summary>
    private sealed record Names(SidMap Sids, Sid Owner, Sid Group, uint OwnerId)
    {
        public Sid Of(PosixEntry entry) => entry.Tag switch
        {
            PosixTag.User => Sids.OfUser(entry.Id),
            PosixTag.Group => Sids.OfGroup(entry.Id),
            _ => Group,
        };
    }
    /// <summary>Collects entries that all have the same flags.</summary>
    private readonly record struct Sink(List<AccessControlEntry> Entries, AceFlags Flags)
    {
        public void Allow(Sid sid, AccessMask rights) =>
            Entries.Add(new AccessControlEntry(AceType.AccessAllowed, Flags, rights, sid));

        public void Deny(Sid sid, AccessMask rights)
        {
            if (rights != AccessMask.None) Entries.Add(new AccessControlEntry(AceType.AccessDenied, Flags, rights, sid));
        }
    }
}
