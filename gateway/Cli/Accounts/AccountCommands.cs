using System.CommandLine;
using Gateway.Administration.Api.Files;
using Gateway.Administration.Api.Resources;
using Gateway.Administration.Api.Transport;
using Gateway.Cli.Calls;
using Gateway.Settings;

namespace Gateway.Cli.Accounts;

/// <summary>The commands under <c>account</c>, for the user of <c>nasgate login</c>.</summary>
internal sealed class AccountCommands(Verbs verbs, Func<string, string?> environment)
{
    private readonly Option<bool> _fromInput = Verbs.Option<bool>(
        "--password-stdin", "read your password from the first line of standard input, and the new one or the code from the second");

    public Command Account() => new("account", "Manage your own account, after nasgate login")
    {
        verbs.Make("folders", "List the shared folders that you can open", [verbs.Json], ListAsync),
        verbs.Change("passwd", "Change your password", [_fromInput], ChangePasswordAsync, _ => "changed your password"),
        verbs.Change("enrol", "Set up a second factor with an authenticator app", [_fromInput], EnrolAsync, _ => "second factor is on"),
        verbs.Change("unenrol", "Remove your second factor", [_fromInput], UnenrolAsync, _ => "removed your second factor"),
    };

    private static async Task ListAsync(Invocation run)
    {
        var all = await run.AskAsync<Gathered<OwnFolders>>($"GET account/folders");
        var rows = all.Items.SelectMany(
            volume => volume.Folders,
            (volume, one) => new object?[] { one.Name, volume.Volume, one.Path, one.ReadOnly ? "read-only" : "" });
        run.Print(all, "share,volume,path,", rows);
        Invocation.WarnOfUnreachable(all.Silent);
    }

    private Task ChangePasswordAsync(Invocation run) => ChangeAsync(run, password => run.AskAsync<Session>(
        $"PUT account/password",
        new PasswordChange(password, UserInput.ReadPassword(run.Input, run.Get(_fromInput), prompt: "New password:"))));

    private Task EnrolAsync(Invocation run) => ChangeAsync(run, async password =>
    {
        var key = await run.AskAsync<FactorKey>($"POST account/keys");
        await Console.Error.WriteLineAsync($"Enter this key in your authenticator app: {key.Key}\nOr open: {key.Uri}");
        return await run.AskAsync<Session>($"PUT account/second-factor", new Enrolment(password, key.Key, UserInput.ReadCode(run.Input)));
    });

    private Task UnenrolAsync(Invocation run) => ChangeAsync(run, password => run.AskAsync<Session>(
        $"POST account/second-factor/removal", new FactorRemoval(password, UserInput.ReadCode(run.Input))));

    /// <summary>A change ends the saved session, and returns the next one.</summary>
    private async Task ChangeAsync(Invocation run, Func<string, Task<Session>> change)
    {
        var login = run.Access.FindLogin(run.Parse)
            ?? throw new SettingException("this needs nasgate login; on a gateway's machine, nasgate user changes any user");
        var session = await change(UserInput.ReadPassword(run.Input, run.Get(_fromInput), isNew: false));
        (login with { Token = session.Token }).Write(SavedLogin.FileOf(environment));
    }
}
