using System.CommandLine;
using Gateway.Administration.Operations.Accounts;
using Gateway.Cli.Calls;
using Gateway.FileSystem;
using Gateway.Identity.Users;

namespace Gateway.Cli.Accounts;

/// <summary>The commands under <c>group</c>.</summary>
internal sealed class GroupCommands(Verbs verbs)
{
    private readonly Argument<string> _name = Verbs.Argument("NAME", "the group's name");
    private readonly Argument<string> _nameOrGid = Verbs.Argument("NAME", "the group's name or gid");
    private readonly Argument<string> _user = Verbs.Argument("USER", "the user's name");
    private readonly Option<uint?> _gid = Verbs.Option<uint?>("--gid", "numeric id for NFS; one that was never used if omitted", "GID");

    public Command Group() => new("group", "Manage groups and their members")
    {
        verbs.Make("add", "Add a group", [_name, _gid, verbs.Json], AddAsync),
        verbs.Make("list", "List the groups", [verbs.Json], run =>
            run.ListAsync<GroupReport>($"GET groups", "name,gid,members", one => [NameOf(one), one.Gid, string.Join(", ", one.Members)])),
        verbs.Make("show", "Show a group and its members", [_nameOrGid, verbs.Json], async run =>
        {
            var group = await FindAsync(run, run.Get(_nameOrGid)) ?? throw OperationException.NotFound("group", run.Get(_nameOrGid));
            run.PrintFields(group, ("name", NameOf(group)), ("gid", group.Gid), ("members", string.Join(", ", group.Members)));
        }),
        verbs.Change(
            "remove", "Remove a group that has no members", [_name], run => run.SendAsync($"DELETE groups/{run.Get(_name)}"),
            run => $"removed group {run.Get(_name)}"),
        verbs.Change(
            "add-member", "Add a user to a group; other members and groups stay", [_nameOrGid, _user],
            run => run.SendAsync($"PUT groups/{run.Get(_nameOrGid)}/members/{run.Get(_user)}"),
            run => $"{run.Get(_user)} is a member of {run.Get(_nameOrGid)}"),
        verbs.Change(
            "remove-member", "Remove a user from a group; this applies to running sessions too", [_nameOrGid, _user],
            run => run.SendAsync($"DELETE groups/{run.Get(_nameOrGid)}/members/{run.Get(_user)}"),
            run => $"removed {run.Get(_user)} from {run.Get(_nameOrGid)}"),
    };

    /// <summary>Finds a group by name or gid; null if it does not exist.</summary>
    public static async Task<GroupReport?> FindAsync(Invocation run, string text)
    {
        var groups = await run.AskAsync<List<GroupReport>>($"GET groups");
        var named = groups.Where(group => group.Name is not null).ToDictionary(group => group.Name!, group => group.Gid);
        return GroupName.Find(named, text) is { } name
            ? groups.Find(group => group.Name == name)
            : groups.Find(group => $"{group.Gid}" == text);
    }

    private static string? NameOf(GroupReport group) => group.Name ?? (group.Gid == TeamGroup.Gid ? "(default group)" : null);

    private async Task AddAsync(Invocation run)
    {
        await run.SendAsync($"POST groups", new NewGroup(run.Get(_name), run.Get(_gid)));
        var group = await FindAsync(run, run.Get(_name)) ?? throw OperationException.Conflict("the group was removed concurrently");
        run.Report(group, $"added {group.Name}, gid {group.Gid}");
    }
}
