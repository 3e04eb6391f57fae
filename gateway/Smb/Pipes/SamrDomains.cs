using Gateway.FileSystem;
using Gateway.FileSystem.Security;
using Gateway.Protocol.Samr;

namespace Gateway.Smb.Pipes;

/// <summary>Sorts the accounts into the two domains of samr.</summary>
internal static class SamrDomains
{
    /// <summary>The users, and the groups that have a name or a member. The few ids that are too large for a RID are left out.</summary>
    public static SamrDomain OfServer(AccountNames names, IEnumerable<LocalAccount> accounts, IEnumerable<uint> namedGids)
    {
        var sids = names.Sids;
        var users = accounts.Where(user => sids.OfUser(user.Uid).IsIn(sids.Domain)).DistinctBy(user => user.Uid).ToList();
        var members = users.SelectMany(user => user.Groups.Union([user.Gid]), (user, gid) => (Gid: gid, Sid: sids.OfUser(user.Uid)))
            .ToLookup(one => one.Gid, one => one.Sid);
        var groups =
            from gid in namedGids.Union(members.Select(same => same.Key)).Union([TeamGroup.Gid])
            let sid = sids.OfGroup(gid)
            where sid.IsIn(sids.Domain)
            select new SamrGroup(sid.RelativeId, names.Find(sid)!.Name, [.. members[gid]]);
        var described = users.Select(user =>
            new UserInformation(sids.OfUser(user.Uid).RelativeId, user.Name, sids.OfGroup(user.Gid).RelativeId, user.IsDisabled));
        return new SamrDomain(
            names.Domain, sids.Domain, described.ToDictionary(user => user.RelativeId), groups.ToDictionary(group => group.RelativeId),
            names);
    }

    /// <summary>The members are those that <see cref="SecurityToken"/> gives these groups to.</summary>
    public static SamrDomain OfBuiltin(AccountNames names)
    {
        SamrGroup[] aliases =
        [
            Alias(WellKnownSids.Administrators, names.Sids.OfUser(0)), Alias(WellKnownSids.Users, WellKnownSids.AuthenticatedUsers),
            Alias(WellKnownSids.Guests),
        ];
        return new SamrDomain(
            "Builtin", WellKnownSids.Builtin, new Dictionary<uint, UserInformation>(), aliases.ToDictionary(alias => alias.RelativeId),
            names);

        SamrGroup Alias(Sid sid, params Sid[] members) => new(sid.RelativeId, names.Find(sid)!.Name, members);
    }
}
