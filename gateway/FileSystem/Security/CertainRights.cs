namespace Gateway.FileSystem.Security;

/// <summary>The rights on one inode that a DACL is certain to grant to every member of a class of users.</summary>
/// <remarks>
/// Group memberships are not known here. So an allow entry counts for a class only when it covers all members, and a deny entry as soon as
/// it could cover one of them. A SID of Active Directory may be a user or a group, so a deny entry with one counts as that of a group.
/// </remarks>
internal sealed class CertainRights(AccessControlList dacl, SidMap sids, uint uid, uint gid, Sid? owner)
{
    /// <summary>The owner in a descriptor may be a group instead of a user. OWNER RIGHTS then applies to many users.</summary>
    private readonly bool _ownerIsUser = owner is not null && sids.TryUser(owner, out var ownerId) && ownerId == uid;

    public AccessMask OfOwner() => Of(
        sid => IsEverybody(sid) || IsAuthenticated(sid) || IsOwner(sid),
        sid => IsBroad(sid) || IsOwner(sid) || IsGroup(sid));

    /// <summary>Members of the owning group, except the owner.</summary>
    public AccessMask OfGroup() => Of(
        sid => IsEverybody(sid) || IsAuthenticated(sid) || IsGroup(sid, gid),
        sid => IsBroad(sid) || IsJoined(sid) || (IsLocal(sid) && !IsOwner(sid)));

    /// <summary>Users that are neither the owner nor members of the owning group.</summary>
    public AccessMask OfOthers() => Of(
        IsEverybody, sid => IsBroad(sid) || IsJoined(sid) || (IsLocal(sid) && !IsOwner(sid) && !IsGroup(sid, gid)));

    /// <summary>A user other than the owner.</summary>
    public AccessMask OfUser(uint id) => Of(
        sid => IsEverybody(sid) || (IsAuthenticated(sid) && id != Caller.Nobody) || IsUser(sid, id),
        sid => IsBroad(sid) || IsUser(sid, id) || IsGroup(sid));

    /// <summary>Members of a group that have no entry of their own; they may be in other groups.</summary>
    public AccessMask OfUnnamedMembers(uint id) => Of(
        sid => IsEverybody(sid) || IsAuthenticated(sid) || IsGroup(sid, id), sid => IsBroad(sid) || IsGroup(sid));

    /// <summary>Users without an entry for themselves or for any of their groups.</summary>
    public AccessMask OfUnnamed() => Of(IsEverybody, IsBroad);

    private static bool IsEverybody(Sid sid) => sid.Equals(WellKnownSids.Everyone);

    /// <summary>
    /// The groups of all authenticated users. A user that NFS squashes is not authenticated, and counts among the others.
    /// </summary>
    private static bool IsAuthenticated(Sid sid) =>
        sid.Equals(WellKnownSids.AuthenticatedUsers) || sid.Equals(WellKnownSids.Users);

    private AccessMask Of(Func<Sid, bool> allowsAll, Func<Sid, bool> mayDeny)
    {
        AccessMask granted = AccessMask.None, denied = AccessMask.None;
        foreach (var entry in dacl.Entries)
        {
            if (!entry.IsEffective) continue;

            var mask = AccessCheck.MapGeneric(entry.Mask);
            if (entry.Allows && allowsAll(entry.Sid)) granted |= mask & ~denied;
            else if (entry.Denies && mayDeny(entry.Sid)) denied |= mask & ~granted;
        }

        return granted;
    }

    private bool IsBroad(Sid sid) => IsEverybody(sid) || IsAuthenticated(sid) || sid.Equals(WellKnownSids.Network)
        || sids.IsForeign(sid) || (!_ownerIsUser && sid.Equals(WellKnownSids.OwnerRights));

    private bool IsOwner(Sid sid) => (_ownerIsUser && sid.Equals(WellKnownSids.OwnerRights)) || IsUser(sid, uid);

    private bool IsUser(Sid sid, uint id) => sids.TryUser(sid, out var user) ? user == id : sids.Joined?.IdOf(sid) == id;

    private bool IsGroup(Sid sid, uint id) => sids.TryGroup(sid, out var group) ? group == id : sids.Joined?.IdOf(sid) == id;

    private bool IsGroup(Sid sid) => sids.TryGroup(sid, out _) || IsJoined(sid);

    private bool IsJoined(Sid sid) => sids.Joined?.IdOf(sid) is not null;

    private bool IsLocal(Sid sid) => sids.TryUser(sid, out _) || sids.TryGroup(sid, out _);
}
