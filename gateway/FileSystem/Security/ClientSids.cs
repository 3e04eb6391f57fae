namespace Gateway.FileSystem.Security;

/// <summary>Shows clients the SIDs of Active Directory. The SIDs that the server writes also tell users from groups (ADR 51).</summary>
internal static class ClientSids
{
    public static Sid Show(Sid sid, SidMap sids) =>
        sid.IsIn(sids.Domain) && (sids.UidOf(sid) ?? sids.GidOf(sid)) is { } id ? sids.Joined?.SidOf(id) ?? sid : sid;

    public static SecurityDescriptor Show(SecurityDescriptor descriptor, SidMap sids) => sids.Joined is null
        ? descriptor
        : descriptor with
        {
            Owner = descriptor.Owner is null ? null : Show(descriptor.Owner, sids),
            Group = descriptor.Group is null ? null : Show(descriptor.Group, sids),
            Dacl = descriptor.Dacl?.Select(entry => entry with { Sid = Show(entry.Sid, sids) }),
        };

    /// <summary>The descriptor of a client as it is stored. The parts that it only writes back stay as they are.</summary>
    /// <param name="present">Null for a new inode.</param>
    public static SecurityDescriptor Take(SecurityDescriptor given, SecurityDescriptor? present, SecurityToken token)
    {
        if (token.Sids.Joined is null) return given;
        if (present is null) return given with { Owner = TakeOwner(given.Owner, token) };

        var shown = Show(present, token.Sids);
        return given with
        {
            Owner = Equals(given.Owner, shown.Owner) ? present.Owner : TakeOwner(given.Owner, token),
            Group = Equals(given.Group, shown.Group) ? present.Group : given.Group,
            Dacl = Equals(given.Dacl, shown.Dacl) ? present.Dacl : given.Dacl,
        };
    }

    // Users who give a file to one of their groups keep its uid. They would otherwise escape their quota.
    private static Sid? TakeOwner(Sid? owner, SecurityToken token) =>
        owner is null || token.Sids.Joined?.IdOf(owner) is not { } id ? owner
        : id == token.Caller.Uid ? token.Sids.OfUser(id)
        : token.Caller.IsMember(id) ? token.Sids.OfGroup(id)
        : owner;
}
