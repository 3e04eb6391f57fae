using Gateway.FileSystem;
using Gateway.Operations;
using Gateway.Users;

namespace Gateway.Api.Resources;

/// <summary>Names for gids.</summary>
internal static class GroupRoutes
{
    public static IEnumerable<Route> All =>
    [
        new Route("GET groups", Role.Viewer, "group list", "The groups that have a name or a member").Answers(ListAsync),
        new Route("POST groups", Role.Administrator, "group add", "Give a gid a name").Does<NewGroup>(AddAsync),
        new Route("DELETE groups/{name}", Role.Administrator, "group remove", "Remove a group without members").Does(RemoveAsync),
    ];

    private static async Task<List<GroupReport>> ListAsync(ApiCall call)
    {
        var names = (await call.Gateway.Administration.ReadAsync(call.Aborted)).Groups.ToLookup(group => group.Value, group => group.Key);
        var members = (await call.Gateway.Users.ListAsync(call.Aborted))
            .SelectMany(user => user.Groups.Union([user.Gid]), (user, gid) => (gid, user.Name)).ToLookup(one => one.gid, one => one.Name);
        var gids = names.Concat(members).Select(group => group.Key).Union([TeamGroup.Gid]).Order();
        return [.. gids.Select(gid => new GroupReport(names[gid].FirstOrDefault(), gid, [.. members[gid]]))];
    }

    private static async Task AddAsync(ApiCall call, NewGroup group)
    {
        if (UserName.MistakeIn(group.Name) is { } mistake) throw ApiException.Invalid($"a group is named like a user: {mistake}");
        if (group.Name.All(char.IsAsciiDigit)) throw ApiException.Invalid("the name of a group must not be a number");

        call.Subject = group.Name;
        var members = RetiredIds.GidsOf(await call.Gateway.Users.ListAsync(call.Aborted)).ToList();
        var named = (await call.Gateway.Administration.ReadAsync(call.Aborted)).Groups.Values;

        // Read last: a gid that has left the others meanwhile was retired before that.
        var retired = (await call.Gateway.Users.ReadRetiredAsync(call.Aborted)).Gids.With(members.Concat(named));
        await call.ChangeAsync(known =>
        {
            var gid = group.Gid ?? retired.With([], known.NextGid).FirstFree(known.Groups.Values);
            UserDirectory.RequireId(gid, "gid");
            if (known.Groups.FirstOrDefault(other => UserName.Comparer.Equals(other.Key, group.Name) || other.Value == gid) is
                { Key: not null } same)
            {
                throw new ApiException(409, $"there is a group '{same.Key}' with gid {same.Value} already");
            }

            return known with { Groups = known.Groups.Add(group.Name, gid), NextGid = group.Gid is null ? gid + 1 : known.NextGid };
        });
    }

    private static async Task RemoveAsync(ApiCall call)
    {
        var groups = (await call.Gateway.Administration.ReadAsync(call.Aborted)).Groups;
        var name = GroupName.Find(groups, call["name"]) ?? throw ApiException.Missing("group", call["name"]);
        if ((await ListAsync(call)).Find(one => one.Gid == groups[name]) is { Members: [var member, ..] })
            throw new ApiException(409, $"{member} is still a member of {name}");

        await call.Gateway.Users.RetireGidAsync(groups[name], call.Aborted);
        await call.ChangeAsync(known => known with { Groups = known.Groups.Remove(name) });
    }
}
