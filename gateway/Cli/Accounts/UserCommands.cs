using System.CommandLine;
using Gateway.Administration.Api.Resources;
using Gateway.Cli.Calls;
using Gateway.Cluster.Records;
using Gateway.Identity.Users;
using Gateway.Settings;

namespace Gateway.Cli.Accounts;

/// <summary>The commands under <c>user</c>.</summary>
internal sealed class UserCommands(Verbs verbs)
{
    private readonly Argument<string> _name = Verbs.Argument("NAME", "the user's name");
    private readonly Option<uint?> _uid = Verbs.Option<uint?>("--uid", "numeric id for NFS; one that was never used if omitted", "UID");
    private readonly Option<string> _gid =
        Verbs.Option<string>("--gid", "primary group, by name or number; a new user gets the default group, 100", "GROUP");

    private readonly Option<string> _groups = Verbs.Option<string>("--groups", "all supplementary groups, by name or number", "GROUP,…");
    private readonly Option<Role?> _role = ValueOptions.Role("role in the console: none, viewer, operator or administrator");
    private readonly Option<bool> _fromInput =
        Verbs.Option<bool>("--password-stdin", "read the password from the first line of standard input");

    public Command User() => new("user", "Manage the users of SMB and the console")
    {
        verbs.Make("add", "Add a user", [_name, _uid, _gid, _groups, _role, _fromInput, verbs.Json], AddAsync),
        verbs.Make("list", "List the users", [verbs.Json], async run => UserTable.Write(run, await new UserCalls(run).ListAsync())),
        verbs.Make("show", "Show a user", [_name, verbs.Json], ShowAsync),
        verbs.Make("set", "Change a user's role or groups", [_name, _role, _gid, _groups, verbs.Json], SetAsync),
        Dismiss("remove", "Remove a user; the user's files are kept", "removed user", (calls, name) => calls.RemoveAsync(name)),
        Change("passwd", "Set a user's password", [_fromInput], "changed the password of", run =>
            new(UserInput.ReadPassword(run.Input, run.Get(_fromInput)))),
        verbs.Change(
            "unenrol", "Remove a user's second factor, as when the phone is lost", [_name],
            run => new UserCalls(run).RemoveFactorAsync(run.Get(_name)), run => $"removed the second factor of {run.Get(_name)}"),
        Dismiss("disable", "Disable a user", "disabled user", (calls, name) => calls.ChangeAsync(name, new(Disabled: true))),
        Change("enable", "Enable a disabled user", [], "enabled user", _ => new(Disabled: false)),
    };

    private static Task<List<Session>> ListTokensAsync(Invocation run) => new UserCalls(run).AskAsync(
        () => run.AskAsync<List<Session>>($"GET tokens"),
        async (_, control) => AdministrationStore.Read(await control.ReadAsync(AdministrationRecord.Key, run.Stop)).Tokens
            .OrderBy(token => token.Key, StringComparer.Ordinal).Select(token => Session.Of(token.Key, token.Value)).ToList());

    /// <summary>Names the tokens that have ended with a user, and those that end with nobody.</summary>
    /// <param name="tokens">Those before the change.</param>
    private static void WriteTokens(Invocation run, string done, string user, List<Session> tokens)
    {
        var ended = tokens.Where(token => UserName.Comparer.Equals(token.MadeBy, user)).Select(token => token.Name).ToList();

        // No user has a colon in the name.
        var staying = tokens.Where(token => token.MadeBy?.Contains(':', StringComparison.Ordinal) != false)
            .Select(token => token.Name).ToList();
        List<string> lines = [done];
        if (ended.Count > 0) lines.Add($"tokens that have ended: {string.Join(", ", ended)}");
        if (staying.Count > 0)
        {
            lines.Add($"tokens that stay valid, because they belong to no user: {string.Join(", ", staying)}");
            lines.Add($"Revoke those that {user} knows: {run.FormatCommand("token remove NAME")}");
        }

        // Scripts may compare the whole output of a cluster without tokens.
        if (lines.Count == 1) run.Report(new { Done = true }, lines);
        else run.Report(new { Done = true, EndedTokens = ended, StayingTokens = staying }, lines);
    }

    private Command Change(string verb, string description, Symbol[] options, string done, Func<Invocation, UserChange> change) =>
        verbs.Change(
            verb, description, [_name, .. options], run => new UserCalls(run).ChangeAsync(run.Get(_name), change(run)),
            run => $"{done} {run.Get(_name)}");

    // The tokens are read first, because callers who dismiss themselves cannot read afterwards.
    private Command Dismiss(string verb, string description, string done, Func<UserCalls, string, Task> dismiss) =>
        verbs.Make(verb, description, [_name, verbs.Json], async run =>
        {
            var (calls, name) = (new UserCalls(run), run.Get(_name));
            var tokens = await ListTokensAsync(run);
            await dismiss(calls, name);
            WriteTokens(run, $"{done} {name}", name, tokens);
        });

    private async Task AddAsync(Invocation run)
    {
        var (gid, groups) = await ReadGroupsAsync(run);
        var user = new NewUser(run.Get(_name), UserInput.ReadPassword(run.Input, run.Get(_fromInput)))
        {
            Uid = run.Get(_uid),
            Gid = gid,
            Groups = groups ?? [],
            Role = run.Get(_role) ?? Role.None,
        };
        UserTable.WriteAdded(run, await new UserCalls(run).AddAsync(user));
    }

    private async Task ShowAsync(Invocation run)
    {
        var calls = new UserCalls(run);
        UserTable.WriteOne(run, await calls.GetAsync(run.Get(_name)), await calls.ListGroupsAsync());
    }

    // Everything is read first, because callers that give up their own role cannot read afterwards.
    private async Task SetAsync(Invocation run)
    {
        var (gid, groups) = await ReadGroupsAsync(run);
        var calls = new UserCalls(run);
        var (before, named) = (await calls.GetAsync(run.Get(_name)), await calls.ListGroupsAsync());
        await calls.ChangeAsync(run.Get(_name), new UserChange(Role: run.Get(_role), Gid: gid, Groups: groups));
        var after = before with { Role = run.Get(_role) ?? before.Role, Gid = gid ?? before.Gid, Groups = groups ?? before.Groups };
        UserTable.WriteChanged(run, before, after, named);
    }

    private async Task<(uint? Gid, List<uint>? Groups)> ReadGroupsAsync(Invocation run)
    {
        var (gid, groups) = (run.Get(_gid)?.Trim(), run.Get(_groups) is { } text ? GroupInput.Split(text) : null);
        var name = (groups ?? []).Prepend(gid).FirstOrDefault(one => one is not null && !GroupInput.IsNumber(one));
        IReadOnlyDictionary<string, uint> named;
        try
        {
            named = name is null ? new Dictionary<string, uint>() : await new UserCalls(run).ListGroupsAsync();
        }
        catch (Exception error) when (Failure.IsOfCall(error))
        {
            throw new SettingException($"cannot look up group '{name}': {error.Message}", Failure.CodeOf(error));
        }

        return (gid is null ? null : GroupInput.GidOf(gid, named), groups?.Select(one => GroupInput.GidOf(one, named)).Distinct().ToList());
    }
}
