using System.CommandLine;
using Gateway.Administration.Operations.Accounts;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.Cluster.Domain;
using Spectre.Console;

namespace Gateway.Cli.Accounts;

/// <summary>The commands that need the password of a user of the domain.</summary>
internal sealed class DomainJoinCommands(Verbs verbs)
{
    private readonly Argument<string> _domain = Verbs.Argument("DOMAIN", "the DNS name of the domain, such as corp.example.com");
    private readonly Argument<string> _alias = Verbs.Argument("NAME", "a host name that clients use");
    private readonly Option<bool> _stdin = Verbs.Option<bool>("--password-stdin", "read the password from standard input");
    private readonly Option<bool> _dryRun = Verbs.Option<bool>("--dry-run", "only run the checks, which need no password");
    private readonly Option<bool> _replace = Verbs.Option<bool>("--replace", "take over an existing computer account of that name");
    private readonly Option<string> _ou = Verbs.Option<string>("--ou", "where to create the account, such as Servers/Storage", "UNIT");
    private readonly Option<string[]> _servers = ServerOption();

    private readonly Option<string> _name = Verbs.Option<string>(
        "--name", $"the host name that clients use; by default that of the last join, or {DomainJoin.UsualName}", "NAME");

    private readonly Option<string> _user = new("--user")
    {
        Description = "a user of the domain who may create and change computers",
        HelpName = "NAME",
        DefaultValueFactory = _ => "Administrator",
    };

    public static Option<string[]> ServerOption() =>
        Verbs.Option<string[]>("--server", "a controller to use instead of those in DNS; can be repeated", "HOST");

    public Command Join() => verbs.Make(
        "join", "Join an Active Directory domain",
        [_domain, _name, _user, _stdin, _ou, _servers, _replace, _dryRun, verbs.Json], JoinAsync);

    public Command Alias() => new("alias", "Manage further names for which clients get tickets")
    {
        verbs.Make("add", "Add a name", [_alias, _user, _stdin, verbs.Json], run => ChangeAliasAsync(run, removes: false)),
        verbs.Make("list", "List the names besides the main one", [verbs.Json], ListAliasesAsync),
        verbs.Make("show", "Show whether a name is in DNS, and its tickets work", [_alias, verbs.Json], ShowAliasAsync),
        verbs.Make("remove", "Remove a name", [_alias, _user, _stdin, verbs.Json], run => ChangeAliasAsync(run, removes: true)),
    };

    private static async Task ListAliasesAsync(Invocation run)
    {
        string[] aliases = [.. (await run.AskAsync<DomainReport>($"GET domain")).Names.Skip(1)];
        run.Print(aliases, "name", aliases.Select(name => (object?[])[name]));
    }

    private async Task ShowAliasAsync(Invocation run)
    {
        var domain = await run.AskAsync<DomainReport>($"GET domain?test=true");
        var name = DomainNames.ParseName(run.Get(_alias), domain.Realm ?? "");
        if (domain.State != DomainState.Joined || !domain.Names.Contains(name)) throw OperationException.NotFound("alias", name);

        var checks = domain.Checks.Where(one => one.Result == CheckResult.Problem || one.Text.Split(' ', '/').Contains(name)).ToList();
        run.Report(new { Name = name, Checks = checks }, DomainText.Of(checks));
    }

    private string ReadPassword(Invocation run) =>
        UserInput.ReadPassword(run.Input, run.Get(_stdin), isNew: false, Markup.Escape($"Password of {run.Get(_user)}:"));

    private async Task JoinAsync(Invocation run)
    {
        var target = new JoinTarget(run.Get(_domain), run.Get(_name), run.Get(_servers), run.Get(_ou), run.Get(_replace));
        var checks = await run.AskAsync<List<DomainCheck>>($"POST domain/checks", target);
        if (run.IsJson && !run.Get(_dryRun)) DomainCheck.Require(checks);
        else run.Report(checks, DomainText.Of(checks));

        run.HasFailed = checks.Exists(check => check.Result == CheckResult.Problem);
        if (run.HasFailed || run.Get(_dryRun)) return;

        var domain = await run.AskAsync<DomainReport>($"POST domain", new DomainJoinRequest(target, run.Get(_user)!, ReadPassword(run)));
        DomainCommands.Report(run, domain, DomainText.OfJoin(domain, run.FormatCommand));
    }

    private async Task ChangeAliasAsync(Invocation run, bool removes)
    {
        var change = new AliasChange(run.Get(_alias), run.Get(_user)!, ReadPassword(run), removes);
        var domain = await run.AskAsync<DomainReport>($"POST domain/aliases", change);
        DomainCommands.Report(run, domain, $"Clients get tickets for {string.Join(", ", domain.Names)}.");
    }
}
