using System.CommandLine;
using Gateway.Administration.Api;
using Gateway.Administration.Api.Resources;
using Gateway.Administration.Operations.Accounts;
using Gateway.Cli.Calls;
using Gateway.Cli.Files;
using Gateway.Cli.Printing;
using Gateway.Cluster.Domain;
using Gateway.Identity.Users.Domains;
using Gateway.Settings;

namespace Gateway.Cli.Accounts;

/// <summary>The commands under <c>domain</c>.</summary>
internal sealed class DomainCommands(Verbs verbs)
{
    private readonly DomainJoinCommands _joining = new(verbs);
    private readonly Argument<string> _account = Verbs.Argument("NAME", "a user or group of the domain, or its id or SID");
    private readonly Option<bool> _yes = Verbs.Option<bool>("--yes", "do not ask for confirmation");

    private readonly Argument<string> _rule = Verbs
        .Argument("RULE", "named: they get only what names them or their groups; everyone: also what everyone may")
        .AcceptOnlyFromAmong("named", "everyone");

    public Command Domain() => new("domain", "Join Active Directory or a Kerberos realm")
    {
        _joining.Join(),
        verbs.Make("status", "Show the domain, and test the keys against a controller", [verbs.Json], StatusAsync),
        verbs.Make("rotate", "Change the keys of the computer account now", [verbs.Json], RotateAsync),
        verbs.Make("leave", "Delete the keys, so that no ticket is accepted", [_yes, verbs.Json], LeaveAsync),
        _joining.Alias(),
        verbs.Make("block", "Refuse a user or group at once, even with a valid ticket", [_account, verbs.Json], BlockAsync),
        verbs.Make("unblock", "Admit a blocked user or group again", [_account, verbs.Json], UnblockAsync),
        verbs.Make("computers", "Choose whether accounts of computers count as everyone", [_rule, _yes, verbs.Json], SetComputersAsync),
        new KeytabCommand(verbs).Keytab(),
        Find(verbs), Role(verbs),
    };

    /// <summary>Prints the result of a change, and what its test has found wrong.</summary>
    public static void Report(Invocation run, DomainReport domain, params IEnumerable<string> lines) =>
        run.Report(domain, lines.Concat(DomainText.Of(domain.Checks.Where(check => check.Result != CheckResult.Ok))));

    private static async Task StatusAsync(Invocation run)
    {
        var domain = await run.AskAsync<DomainReport>($"GET domain?test=true");

        // Its keys are only withheld. If it joined again, it would take the account from the real site.
        if (domain.State == DomainState.Left && await Reports.IsRehearsalAsync(run))
            run.Report(domain, $"This site is a rehearsal, and does not use {domain.Realm} before: {run.FormatCommand("backup resume")}");
        else run.Report(domain, DomainText.OfStatus(domain, run.FormatCommand));
        run.HasFailed = domain.Checks.Any(check => check.Result == CheckResult.Problem);
    }

    private static async Task RotateAsync(Invocation run) =>
        Report(run, await run.AskAsync<DomainReport>($"POST domain/rotation"), "Changed the keys. Earlier tickets stay valid.");

    private static Command Find(Verbs verbs)
    {
        var text = Verbs.Argument("TEXT", "the beginning of a name");
        return verbs.Make("find", "Find users and groups of the domain", [text, verbs.Json], run => run.ListAsync<DomainAccount>(
            $"GET domain/accounts?find={run.Get(text)}", "name,kind,id", one => [one.Name, one.IsGroup ? "group" : "user", one.Id]));
    }

    private static Command Role(Verbs verbs)
    {
        var name = Verbs.Argument("NAME", "a user or group of the domain, such as ann@corp.test");
        var role = ValueOptions.Role("viewer, operator or administrator");
        role.Required = true;
        return new Command("role", "Manage the roles of the domain's users and groups in the console")
        {
            verbs.Make("list", "List who has a role", [verbs.Json], run => run.ListAsync<DomainRoleReport>(
                $"GET domain/roles", "name,kind,role", one => [one.Name, one.IsGroup ? "group" : "user", one.Role])),
            verbs.Make("show", "Show the role that was given to a user or group", [name, verbs.Json], async run =>
            {
                var given = (await run.AskAsync<List<DomainRoleReport>>($"GET domain/roles?name={run.Get(name)}")).FirstOrDefault()
                    ?? throw OperationException.NotFound("account", run.Get(name));
                run.PrintFields(given, ("name", given.Name), ("SID", given.Sid), ("role", given.Role));
            }),
            verbs.Change(
                "set", "Give a user or group a role", [name, role],
                run => run.SendAsync($"PUT domain/roles?name={run.Get(name)}", new DomainRoleChange(run.Get(role)!.Value)),
                run => $"{run.Get(name)} has the role {ApiJson.NameOf(run.Get(role)!.Value)}"),
            verbs.Change(
                "remove", "Take a role away", [name], run => run.SendAsync($"DELETE domain/roles?name={run.Get(name)}"),
                run => $"removed the role of {run.Get(name)}"),
        };
    }

    private async Task LeaveAsync(Invocation run)
    {
        var domain = await run.AskAsync<DomainReport>($"GET domain");
        var question = $"All users of {domain.Realm} lose access at once, also the administrators among them. Their files stay.\n"
            + "Nobody can use an export that demands Kerberos. Leave?";
        var isConfirmed = run.Get(_yes) || (domain.State == DomainState.Joined && Consent.Ask(question, run.Input, Console.Error));
        if (!isConfirmed && domain.State == DomainState.Joined)
            throw new SettingException("nothing was changed; --yes leaves without asking", ErrorCode.Conflict);

        var left = await run.AskAsync<DomainReport>($"DELETE domain?confirmed={isConfirmed}");
        run.Report(left, $"Left {left.Realm}. Delete the account of {left.Names[0]} there, so that clients stop getting tickets for it.");
    }

    private async Task SetComputersAsync(Invocation run)
    {
        var areEveryone = run.Get(_rule) == "everyone";
        if (areEveryone && AccessConsent.MayAsk(run, run.Get(_yes)))
            AccessConsent.Tell(run, ["Root and the services of every computer in the domain will get what everyone may."], asks: true);

        var domain = await run.AskAsync<DomainReport>($"PUT domain/computers", new ComputerChoice(areEveryone));
        run.Report(domain, $"Computers {DomainText.OfComputers(domain)}.");
    }

    private async Task BlockAsync(Invocation run)
    {
        var domain = await run.AskAsync<DomainReport>($"POST domain/blocked", new NewBlock(run.Get(_account)));
        var unconfirmed = domain.BlockedNames.Select(name =>
            $"Warning: no controller has confirmed {name}. A user of that name is blocked now, a group only when a controller answers.");
        run.Report(domain, unconfirmed.Prepend($"Blocked {run.Get(_account)}."));
    }

    private async Task UnblockAsync(Invocation run) =>
        run.Report(await run.AskAsync<DomainReport>($"DELETE domain/blocked?name={run.Get(_account)}"), $"Unblocked {run.Get(_account)}.");
}
