using Gateway.FileSystem;
using Gateway.Users;

namespace Gateway.Api.Resources;

/// <summary>Names for gids.</summary>
internal static class GroupRoutes
{
    /// <summary>Many systems give each user a group with the number of the uid, from 1000 on.</summary>
    private const uint FirstGid = 10_000;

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
        var used = (await ListAsync(call)).Select(other => other.Gid).ToHashSet();
        await call.ChangeAsync(known =>
        {
            // The gid of a removed group is not used again, because files may still belong to it.
            var gid = group.Gid ?? Math.Max(FirstGid, known.NextGid);
            while (group.Gid is null && used.Contains(gid)) gid++;
            UserDirectory.RequireId(gid, "gid");
            if (known.Groups.ContainsKey(group.Name) || known.Groups.ContainsValue(gid))
                throw new ApiException(409, "there is a group with this name or gid already");
            return known with { Groups = known.Groups.Add(group.Name, gid), NextGid = group.Gid is null ? gid + 1 : known.NextGid };
        });
    }

    private static async Task RemoveAsync(ApiCall call)
    {
        var name = call["name"];
        var group = (await ListAsync(call)).Find(one => one.Name == name) ?? throw ApiException.Missing("group", name);
        if (group.Members is [var member, ..]) throw new ApiException(409, $"{member} is still a member of {name}");
        await call.ChangeAsync(known => known with { Groups = known.Groups.Remove(name) });
    }
}

internal sealed record GroupReport(string? Name, uint Gid, IReadOnlyList<string> Members);

/// <param name="Gid">Null for the next free one.</param>
internal sealed record NewGroup(string Name, uint? Gid = null);
