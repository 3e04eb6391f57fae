using System.Globalization;
using Gateway.Cluster.Records;
using Gateway.FileSystem;
using Gateway.Identity.Users;

namespace Gateway.Administration.Operations.Accounts;

/// <summary>Manages the names of gids, and single members.</summary>
internal sealed class GroupOperations(UserDirectory users, AdministrationStore administration)
{
    /// <summary>The groups that have a name or a member.</summary>
    public async Task<List<GroupReport>> ListAsync(CancellationToken cancellation)
    {
        var names = (await administration.ReadAsync(cancellation)).Groups.ToLookup(group => group.Value, group => group.Key);
        var members = (await users.ListAsync(cancellation))
            .SelectMany(user => user.Groups.Union([user.Gid]), (user, gid) => (gid, user.Name)).ToLookup(one => one.gid, one => one.Name);
        var gids = names.Concat(members).Select(group => group.Key).Union([TeamGroup.Gid]).Order();
        return [.. gids.Select(gid => new GroupReport(names[gid].FirstOrDefault(), gid, [.. members[gid]]))];
    }

    public async Task AddAsync(NewGroup group, CancellationToken cancellation)
    {
        if (UserName.MistakeIn(group.Name) is { } mistake)
            throw OperationException.Invalid($"group names follow the rules for user names: {mistake}");
        if (group.Name.All(char.IsAsciiDigit)) throw OperationException.Invalid("the name of a group must not be a number");

        if (group.Gid is { } gid) await users.RequireOwnIdsAsync([gid], cancellation);
        var members = RetiredIds.GidsOf(await users.ListAsync(cancellation)).ToList();
        var named = (await administration.ReadAsync(cancellation)).Groups.Values;

        // Read last: a gid that has meanwhile left the other two lists was retired before that.
        var retired = (await users.ReadRetiredAsync(cancellation)).Gids.With(members.Concat(named));
        await administration.ChangeAsync(known => Add(known, group, retired), cancellation);
    }

    public async Task RemoveAsync(string group, CancellationToken cancellation)
    {
        var groups = (await administration.ReadAsync(cancellation)).Groups;
        var name = GroupName.Find(groups, group) ?? throw OperationException.NotFound("group", group);
        if ((await ListAsync(cancellation)).Find(one => one.Gid == groups[name]) is { Members: [var member, ..] })
            throw OperationException.Conflict($"{member} is still a member of {name}");

        await users.RetireGidAsync(groups[name], cancellation);
        await administration.ChangeAsync(known => known with { Groups = known.Groups.Remove(name) }, cancellation);
    }

    /// <summary>Does nothing if the user is a member already.</summary>
    public async Task AddMemberAsync(string group, string name, CancellationToken cancellation)
    {
        var gid = await FindGidAsync(group, cancellation);
        await users.ChangeGroupsAsync(name, user => user.Gid == gid ? user.Groups : [.. user.Groups.Union([gid])], cancellation);
    }

    public async Task RemoveMemberAsync(string group, string name, CancellationToken cancellation)
    {
        var gid = await FindGidAsync(group, cancellation);
        await users.ChangeGroupsAsync(
            name,
            user => user.Gid == gid
                ? throw OperationException.Conflict($"{group} is the primary group of {user.Name}", "see nasgate user set --gid")
                : user.Groups.Contains(gid) ? [.. user.Groups.Where(other => other != gid)]
                : throw new OperationException(ErrorCode.NotFound, $"{user.Name} is not a member of {group}"),
            cancellation);
    }

    private async Task<uint> FindGidAsync(string group, CancellationToken cancellation)
    {
        var groups = (await administration.ReadAsync(cancellation)).Groups;
        return GroupName.Find(groups, group) is { } name ? groups[name]
            : uint.TryParse(group, NumberStyles.None, CultureInfo.InvariantCulture, out var gid) ? gid
            : throw OperationException.NotFound("group", group);
    }

    private static AdministrationRecord Add(AdministrationRecord known, NewGroup group, IdSet retired)
    {
        var gid = group.Gid ?? retired.With([], known.NextGid).FirstFree(known.Groups.Values);
        UserDirectory.RequireId(gid, "gid");
        if (known.Groups.Keys.FirstOrDefault(other => UserName.Comparer.Equals(other, group.Name)) is { } same)
            throw OperationException.AlreadyExists("group", same);
        if (known.Groups.FirstOrDefault(other => other.Value == gid).Key is { } holder)
            throw OperationException.Conflict($"gid {gid} is already used by group '{holder}'");

        return known with { Groups = known.Groups.Add(group.Name, gid), NextGid = group.Gid is null ? gid + 1 : known.NextGid };
    }
}

/// <param name="Name">The group name.</param>
/// <param name="Gid">The numeric group id.</param>
/// <param name="Members">The names of the members.</param>
internal sealed record GroupReport(string? Name, uint Gid, IReadOnlyList<string> Members);

/// <param name="Name">The group name.</param>
/// <param name="Gid">The numeric group id. By default one that was never used.</param>
internal sealed record NewGroup(string Name, uint? Gid = null);
