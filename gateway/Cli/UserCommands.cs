using System.CommandLine;
using Gateway.Admin;
using Gateway.Cli.Calls;
using Gateway.Users;

namespace Gateway.Cli;

/// <summary>The commands under <c>user</c>. If the gateway of this machine does not run, they change its files.</summary>
internal sealed class UserCommands(Verbs verbs)
{
    private readonly Argument<string> _name = Verbs.Argument("NAME", "the user's name");
    private readonly Option<uint?> _uid = Verbs.Option<uint?>("--uid", "number over NFS; the next free one from 1000 when absent");
    private readonly Option<uint?> _gid =
        Verbs.Option<uint?>("--gid", "number of the user's group; a new user gets 100, that of the shares");
    private readonly Option<string> _groups = Verbs.Option<string>("--groups", "numbers of further groups", "N,N,…");
    private readonly Option<Role?> _role = Verbs.Option<Role?>("--role", "in the console: none, viewer, operator or administrator", "ROLE");
    private readonly Option<bool> _fromInput =
        Verbs.Option<bool>("--password-stdin", "read the password from the first line of standard input");

    public Command User() => new("user", "Add, change, list and remove the users of the shares")
    {
        verbs.Make("add", "Add a user", [_name, _uid, _gid, _groups, _role, _fromInput], AddAsync),
        Change("passwd", "Set a user's password", [_fromInput], run => new(UserInput.ReadPassword(run.Get(_fromInput)))),
        Change("set", "Set a user's role or groups", [_role, _gid, _groups], run =>
            new(Role: run.Get(_role), Gid: run.Get(_gid), Groups: run.Get(_groups) is { } groups ? UserInput.ParseGroups(groups) : null)),
        verbs.Make("list", "List the users", [verbs.Json], run => AskAsync(
            run,
            async () => UserTable.Write(run, await run.AskAsync<List<UserReport>>($"GET users")),
            async users => UserTable.Write(run, [.. (await users.ListAsync(run.Stop)).Select(UserAdministration.Report)]))),
        verbs.Make("remove", "Remove a user; its files stay", [_name], run =>
            AskAsync(run, () => run.SendAsync($"DELETE users/{run.Get(_name)}"), users => users.RemoveAsync(run.Get(_name), run.Stop))),
        Change("disable", "Let a user in no more", [], _ => new(Disabled: true)),
        Change("enable", "Let a disabled user in again", [], _ => new(Disabled: false)),
    };

    private Task AddAsync(Invocation run)
    {
        var groups = UserInput.ParseGroups(run.Get(_groups));
        var user = new NewUser(run.Get(_name), UserInput.ReadPassword(run.Get(_fromInput)))
        {
            Uid = run.Get(_uid),
            Gid = run.Get(_gid),
            Groups = groups,
            Role = run.Get(_role) ?? Role.None,
        };
        return AskAsync(
            run,
            async () => UserTable.WriteAdded(await run.AskAsync<UserReport>($"POST users", user)),
            async users => UserTable.WriteAdded(UserAdministration.Report(await users.AddAsync(user, run.Stop))));
    }

    private Command Change(string verb, string description, Symbol[] options, Func<Invocation, UserChange> read) =>
        verbs.Make(verb, description, [_name, .. options], run =>
        {
            var (name, change) = (run.Get(_name), read(run));
            return AskAsync(run, () => run.SendAsync($"PATCH users/{name}", change), users => users.ChangeAsync(name, change, run.Stop));
        });

    private async Task AskAsync(Invocation run, Func<Task> ask, Func<UserDirectory, ValueTask> offline)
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
