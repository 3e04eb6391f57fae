namespace Gateway.FileSystem.Security;

/// <summary>POSIX lists as a descriptor, and a descriptor as POSIX lists.</summary>
/// <remarks>
/// <para>POSIX decides by the first kind of entry that fits, a DACL by adding up; so who may do less than a wider kind is denied
/// what the wider one grants. What groups grant adds up in POSIX too, so a group's denial of what another group grants stands behind
/// all that groups are allowed. Denials of groups stand behind the entries of users, who may be members. For the lists that need it
/// (mode 0707, say) the order is not the canonical one, since no canonical list says the same.</para>
/// <para>Deleting is a matter of the directory: no entry made here grants DELETE.</para>
/// </remarks>
internal static class PosixMapping
{
    private const uint All = 7;

    /// <summary>No user and no group has this number: stands for the owner of a child that is not there yet.</summary>
    private const uint NoId = uint.MaxValue;

    /// <summary>Anybody may see the attributes of an inode he can reach.</summary>
    private const AccessMask Always = AccessMask.ReadAttributes | AccessMask.ReadControl | AccessMask.Synchronize;

    /// <summary>The owner may change times, attributes and permissions without any bit.</summary>
    private const AccessMask OwnerAlways = Always | AccessMask.WriteAttributes | AccessMask.WriteDacl | AccessMask.WriteOwner;

    /// <summary>What a bit grants and its absence denies, when a wider kind of entry has it.</summary>
    private const AccessMask ReadRights = AccessMask.ReadData | AccessMask.ReadExtendedAttributes;

    private const AccessMask WriteRights = AccessMask.WriteData | AccessMask.AppendData | AccessMask.WriteExtendedAttributes;

    private const AceFlags ForChildren = AceFlags.ObjectInherit | AceFlags.ContainerInherit;

    /// <summary>The descriptor that says what the lists say.</summary>
    /// <param name="lists">Of the inode.</param>
    /// <param name="uid">Its owner.</param>
    /// <param name="gid">Its group.</param>
    /// <param name="sticky">Only owners may remove from it.</param>
    /// <param name="directory">Whether it is one.</param>
    /// <param name="sids">Of the volume.</param>
    public static SecurityDescriptor ToDescriptor(PosixLists lists, uint uid, uint gid, bool sticky, bool directory, SidMap sids)
    {
        var (owner, group) = (sids.OfUser(uid), sids.OfGroup(gid));
        var entries = new List<AccessControlEntry>(lists.Access.Entries.Length + 2);

        // An entry that names the owner is never asked while he is it.
        Add(entries, lists.Access, new Names(sids, owner, group, uid), directory, directory && !sticky, AceFlags.None);
        if (lists.Default is { } inherited)
        {
            var names = new Names(sids, WellKnownSids.CreatorOwner, WellKnownSids.CreatorGroup, NoId);
            Add(entries, inherited, names, directory, directory, ForChildren | AceFlags.InheritOnly);
        }

        return new SecurityDescriptor
        {
            Owner = owner,
            Group = group,
            Dacl = new AccessControlList(entries),
            IsFromMode = true,
            IsExecutableByReaders = !directory,
        };
    }

    /// <summary>
    /// The lists nearest to a DACL that give nobody more than it does, by which permission bits are said too coarsely. There is
    /// a default list only when what children inherit speaks of their owner, their group and everybody: otherwise it would give or take
    /// what nobody has decided.
    /// </summary>
    /// <param name="descriptor">What was set.</param>
    /// <param name="uid">The owner, in accordance with it.</param>
    /// <param name="gid">The group.</param>
    /// <param name="mode">The permission bits.</param>
    /// <param name="sids">Of the volume.</param>
    public static PosixLists ToLists(SecurityDescriptor descriptor, uint uid, uint gid, uint mode, SidMap sids)
    {
        if (descriptor.Dacl is not { } dacl) return new PosixLists(PosixList.OfMode(mode), null);

        var access = ToList(dacl, uid, gid, descriptor.Owner, sids) ?? PosixList.OfMode(mode);
        var children = OfChildren(dacl, sids);
        return new PosixLists(access, children is null ? null : ToList(children, NoId, NoId, sids.OfUser(NoId), sids));
    }

    private static void Add(
        List<AccessControlEntry> entries, PosixList list, Names names, bool directory, bool deletes, AceFlags flags)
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

    /// <summary>What the bits of somebody who is not the owner stand for: who may write may change attributes.</summary>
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

    /// <summary>Names everybody whom the DACL names; null when they are too many.</summary>
    private static PosixList? ToList(AccessControlList dacl, uint uid, uint gid, Sid? owner, SidMap sids)
    {
        var users = new SortedSet<uint>();
        var groups = new SortedSet<uint>();
        foreach (var entry in dacl.Entries)
        {
            if (!entry.IsEffective || !(entry.Allows || entry.Denies)) continue;
            if (sids.TryUser(entry.Sid, out var user) && user != uid && user != Caller.Nobody) users.Add(user);
            else if (sids.TryGroup(entry.Sid, out var group) && group != gid) groups.Add(group);
        }

        if (users.Count + groups.Count > PosixList.EntriesMax) return null;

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
        return PosixList.TryMake(entries, out var list) ? list : null;
    }

    /// <summary>What files and directories alike inherit, for ever, as it will say it to a child; null when that is not for all.</summary>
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

    /// <summary>Whom the entries of a list mean.</summary>
    private sealed record Names(SidMap Sids, Sid Owner, Sid Group, uint OwnerId)
    {
        public Sid Of(PosixEntry entry) => entry.Tag switch
        {
            PosixTag.User => Sids.OfUser(entry.Id),
            PosixTag.Group => Sids.OfGroup(entry.Id),
            _ => Group,
        };
    }
    /// <summary>Takes entries that all have the same flags.</summary>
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
