using System.CommandLine;
using System.Diagnostics.CodeAnalysis;
using Gateway.Admin;
using Gateway.Cli.Calls;
using Gateway.Cluster;
using Gateway.Operations;
using Gateway.Replication.Control;
using Gateway.Settings;
using Gateway.Users;

namespace Gateway.Cli;

/// <summary>The commands under <c>user</c>. If the gateway of this machine does not run, they change its files.</summary>
[SuppressMessage("Maintainability", "CA1506", Justification = "Names the options and answers of its commands.")]
internal sealed class UserCommands(Verbs verbs)
{
    private readonly Argument<string> _name = Verbs.Argument("NAME", "the user's name");
    private readonly Option<uint?> _uid = Verbs.Option<uint?>("--uid", "number over NFS; one that nobody has had when absent");
    private readonly Option<string> _gid =
        Verbs.Option<string>("--gid", "name or number of the user's group; a new user gets 100, that of the shares", "GROUP");
    private readonly Option<string> _groups = Verbs.Option<string>("--groups", "all further groups, by name or number", "GROUP,…");
    private readonly Option<Role?> _role = ValueOptions.Role("in the console: none, viewer, operator or administrator");
    private readonly Option<bool> _fromInput =
        Verbs.Option<bool>("--password-stdin", "read the password from the first line of standard input");

    public Command User() => new("user", "Add, change, list and remove the users of the shares")
    {
        verbs.Make("add", "Add a user", [_name, _uid, _gid, _groups, _role, _fromInput, verbs.Json], AddAsync),
        verbs.Change("passwd", "Set a user's password", [_name, _fromInput], run =>
            ChangeAsync(run, new(UserInput.ReadPassword(run.Get(_fromInput))))),
        verbs.Make("set", "Set a user's role or groups; what is not named stays", [_name, _role, _gid, _groups, verbs.Json], SetAsync),
        verbs.Make("list", "List the users", [verbs.Json], async run => UserTable.Write(run, await ListAsync(run))),
        verbs.Change("remove", "Remove a user; its files stay", [_name], run => AskAsync(
            run, () => run.SendAsync($"DELETE users/{run.Get(_name)}"), (users, _) => users.RemoveAsync(run.Get(_name), run.Stop))),
        verbs.Change("disable", "Let a user in no more", [_name], run => ChangeAsync(run, new(Disabled: true))),
        verbs.Change("enable", "Let a disabled user in again", [_name], run => ChangeAsync(run, new(Disabled: false))),
    };

    private async Task AddAsync(Invocation run)
    {
        var (gid, groups) = await ReadGroupsAsync(run);
        var user = new NewUser(run.Get(_name), UserInput.ReadPassword(run.Get(_fromInput)))
        {
            Uid = run.Get(_uid),
            Gid = gid,
            Groups = groups ?? [],
            Role = run.Get(_role) ?? Role.None,
        };
        await AskAsync(
            run,
            async () => UserTable.WriteAdded(run, await run.AskAsync<UserReport>($"POST users", user)),
            async (users, _) => UserTable.WriteAdded(run, UserReport.Of(await users.AddAsync(user, run.Stop))));
    }

    // The user is read first, because callers who give up their own role cannot ask afterwards.
    private async Task SetAsync(Invocation run)
    {
        var (gid, groups) = await ReadGroupsAsync(run);
        var before = (await ListAsync(run)).Find(user => UserName.Comparer.Equals(user.Name, run.Get(_name)))
            ?? throw new StartException($"there is no user '{UserName.ForLog(run.Get(_name))}'");
        await ChangeAsync(run, new UserChange(Role: run.Get(_role), Gid: gid, Groups: groups));
        UserTable.WriteChanged(
            run, before, before with { Role = run.Get(_role) ?? before.Role, Gid = gid ?? before.Gid, Groups = groups ?? before.Groups });
    }

    private Task ChangeAsync(Invocation run, UserChange change) => AskAsync(
        run, () => run.SendAsync($"PATCH users/{run.Get(_name)}", change),
        (users, _) => users.ChangeAsync(run.Get(_name), change, run.Stop));

    private async Task<List<UserReport>> ListAsync(Invocation run)
    {
        List<UserReport> found = [];
        await AskAsync(
            run,
            async () => found = await run.AskAsync<List<UserReport>>($"GET users"),
            async (users, _) => found = [.. (await users.ListAsync(run.Stop)).Select(UserReport.Of)]);
        return found;
    }

    private async Task<(uint? Gid, List<uint>? Groups)> ReadGroupsAsync(Invocation run)
    {
        var (gid, groups) = (run.Get(_gid)?.Trim(), run.Get(_groups) is { } text ? GroupInput.Split(text) : null);
        var name = (groups ?? []).Prepend(gid).FirstOrDefault(one => one is not null && !GroupInput.IsNumber(one));
        IReadOnlyDictionary<string, uint> named = new Dictionary<string, uint>();
        try
        {
            if (name is not null)
            {
                await AskAsync(
                    run,
                    async () => named = (await run.AskAsync<List<GroupReport>>($"GET groups")).Where(group => group.Name is not null)
                        .ToDictionary(group => group.Name!, group => group.Gid),
                    async (_, control) => named =
                        Administration.Read(await control.ReadAsync(AdministrationRecord.Key, run.Stop)).Groups);
            }
        }
        catch (StartException error)
        {
            throw new SettingException($"the group '{name}' cannot be looked up: {error.Message}");
        }

        return (gid is null ? null : GroupInput.GidOf(gid, named), groups?.Select(one => GroupInput.GidOf(one, named)).Distinct().ToList());
    }

    private async Task AskAsync(Invocation run, Func<Task> ask, Func<UserDirectory, IControlPlane, ValueTask> offline)
    {
        try
        {
            await ask();
        }
        catch (StartException error) when (ApiClient.IsAbsence(error) && verbs.Access.FindLogin(run.Parse) is null)
        {
            await OfflineUsers.UseAsync(verbs.Access.PlaceOf(run.Parse), offline);
        }
    }
}
