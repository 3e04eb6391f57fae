namespace Gateway.FileSystem.Security;

/// <summary>What a DACL surely grants to everybody of a class of people, seen from one inode.</summary>
/// <remarks>
/// Which groups a user is in is not known here. So an allowing entry counts for a class only when all of its members are meant, a
/// denying one as soon as one of them could be.
/// </remarks>
internal sealed class CertainRights(AccessControlList dacl, SidMap sids, uint uid, uint gid, Sid? owner)
{
    /// <summary>A descriptor may name an owner that is no user, a group of his: then OWNER RIGHTS are those of many.</summary>
    private readonly bool _ownerIsUser = owner is not null && sids.TryUser(owner, out var ownerId) && ownerId == uid;

    public AccessMask OfOwner() => Of(
        sid => IsEverybody(sid) || IsAuthenticated(sid) || IsOwner(sid),
        sid => IsBroad(sid) || IsOwner(sid) || IsGroup(sid));

    /// <summary>Members of the owning group but the owner.</summary>
    public AccessMask OfGroup() => Of(
        sid => IsEverybody(sid) || IsAuthenticated(sid) || IsGroup(sid, gid),
        sid => IsBroad(sid) || (IsLocal(sid) && !IsOwner(sid)));

    /// <summary>Who is neither the owner nor a member of the owning group.</summary>
    public AccessMask OfOthers() => Of(
        IsEverybody, sid => IsBroad(sid) || (IsLocal(sid) && !IsOwner(sid) && !IsGroup(sid, gid)));

    /// <summary>Another user than the owner.</summary>
    public AccessMask OfUser(uint id) => Of(
        sid => IsEverybody(sid) || IsAuthenticated(sid) || IsUser(sid, id),
        sid => IsBroad(sid) || IsUser(sid, id) || IsGroup(sid));

    /// <summary>Members of a group whom no entry names themselves; they may be in other groups.</summary>
    public AccessMask OfUnnamedMembers(uint id) => Of(
        sid => IsEverybody(sid) || IsAuthenticated(sid) || IsGroup(sid, id), sid => IsBroad(sid) || IsGroup(sid));

    /// <summary>Whom no entry names, and none of his groups.</summary>
    public AccessMask OfUnnamed() => Of(IsEverybody, IsBroad);

    private static bool IsEverybody(Sid sid) => sid.Equals(WellKnownSids.Everyone);

    /// <summary>Groups that all who proved who they are belong to; whom NFS squashes has not, and is among the others.</summary>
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
        || (!_ownerIsUser && sid.Equals(WellKnownSids.OwnerRights));

    private bool IsOwner(Sid sid) => (_ownerIsUser && sid.Equals(WellKnownSids.OwnerRights)) || IsUser(sid, uid);

    private bool IsUser(Sid sid, uint id) => sids.TryUser(sid, out var user) && user == id;

    private bool IsGroup(Sid sid, uint id) => sids.TryGroup(sid, out var group) && group == id;

    private bool IsGroup(Sid sid) => sids.TryGroup(sid, out _);

    private bool IsLocal(Sid sid) => sids.TryUser(sid, out _) || sids.TryGroup(sid, out _);
}
