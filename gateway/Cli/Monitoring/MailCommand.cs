using System.CommandLine;
using Gateway.Administration.Api.Resources;
using Gateway.Administration.Operations.Monitoring;
using Gateway.Cli.Accounts;
using Gateway.Cli.Calls;
using Gateway.Cluster.Records;

namespace Gateway.Cli.Monitoring;

/// <summary>The command <c>setting set mail</c>.</summary>
internal sealed class MailCommand(Verbs verbs)
{
    private readonly Argument<string?> _server = new("SERVER") { Description = "host or host:port", Arity = ArgumentArity.ZeroOrOne };
    private readonly Option<string> _from = Verbs.Option<string>("--from", "sender address", "ADDRESS");
    private readonly Option<string> _to = Verbs.Option<string>("--to", "recipient addresses", "ADDRESS,…");
    private readonly Option<string> _user =
        Verbs.Option<string>("--user", "user on the mail server, whose password is asked for; '' for no authentication", "NAME");
    private readonly Option<bool> _fromInput = Verbs.Option<bool>("--password-stdin", "read the password from standard input");
    private readonly Option<bool> _plain =
        Verbs.Option<bool>("--no-tls", "disable STARTTLS until a later command gives --user, or SERVER, --from and --to");

    public Command Make() => verbs.Make(
        "mail", "Send alerts by mail", [_server, _from, _to, _user, _fromInput, _plain, verbs.Json], RunAsync);

    public static IEnumerable<string> Describe(MailSettings? old, MailSettings now)
    {
        yield return $"Alerts are sent from {now.From} to {now.To} via {now.Server}, {(now.StartTls ? "with" : "without")} STARTTLS"
            + (now.User.Length == 0 ? "." : $", as {now.User}.");
        if (old is { StartTls: true } && !now.StartTls) yield return "removed: STARTTLS";
        if (old is { User.Length: > 0 } && now.User.Length == 0) yield return $"removed: authentication as {old.User}";
    }

    private static async Task<MailSettings?> ReadAsync(Invocation run) => (await run.AskAsync<SettingsReport>($"GET settings")).Mail;

    private MailChange ReadChange(Invocation run, MailSettings? old)
    {
        var change = new MailChange(run.Parse.GetValue(_server), run.Get(_from), run.Get(_to), run.Get(_user));
        var isWhole = change is { Server: not null, From: not null, To: not null };
        if (run.Get(_plain)) change = change with { StartTls = false };
        else if (isWhole || change.User?.Length > 0) change = change with { StartTls = true };

        // A complete definition must succeed, and the old password must not be sent to another server or unencrypted.
        if (isWhole && (run.Get(_plain) || !string.Equals(change.Server, old?.Server, StringComparison.OrdinalIgnoreCase)))
            change = change with { User = change.User ?? "" };
        return change;
    }

    private async Task RunAsync(Invocation run)
    {
        var old = await ReadAsync(run);
        var change = ReadChange(run, old);
        if (change.User is { } user ? user.Length > 0 : run.Get(_fromInput))
            change = change with { Password = UserInput.ReadPassword(run.Input, run.Get(_fromInput), isNew: false) };
        await run.SendAsync($"PATCH settings/mail", change);
        var now = await ReadAsync(run) ?? throw OperationException.Conflict("mail was turned off concurrently");
        run.Report(now, Describe(old, now));
    }
}
