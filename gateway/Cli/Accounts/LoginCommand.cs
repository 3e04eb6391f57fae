using System.CommandLine;
using Gateway.Administration.Api.Client;
using Gateway.Administration.Api.Resources;
using Gateway.Administration.Api.Transport;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.Cluster.Alerts;
using Gateway.Identity.Users;
using Gateway.Settings;
using Spectre.Console;

namespace Gateway.Cli.Accounts;

/// <summary>The command <c>login</c>.</summary>
internal sealed class LoginCommand(CommonSettings common, Func<string, string?> environment)
{
    private readonly Argument<string> _address = Verbs.Argument("URL", "address of any gateway, such as https://nas:8443");
    private readonly Option<string> _user = Verbs.Option<string>("--user", "user to log in as; your local user name if omitted", "NAME");
    private readonly Option<string> _fingerprint = Verbs.Option<string>("--fingerprint", "trust this key without asking", "SHA256");
    private readonly Option<string> _data =
        Verbs.Option<string>("--data", "trust the key of the cluster whose secret is in this data directory", "DIR");

    private readonly Option<bool> _password =
        Verbs.Option<bool>("--password-stdin", "read the password from standard input, and then the code of a second factor");

    private readonly Option<bool> _token = Verbs.Option<bool>("--token-stdin", "read a token from standard input instead");

    public Command Login()
    {
        var command = new Command("login", "Log in to a gateway; later commands use it")
        {
            _address, _user, _fingerprint, _password, _token, _data, common.Json,
        };
        command.SetAction(LogInAsync);
        return command;
    }

    private async Task LogInAsync(ParseResult parse, CancellationToken stop)
    {
        if (!Uri.TryCreate(parse.GetRequiredValue(_address), UriKind.Absolute, out var url) || url.Scheme != Uri.UriSchemeHttps)
            throw new SettingException("the address must begin with https://; a gateway that serves the network has it on port 8443");

        var (file, address) = (SavedLogin.FileOf(environment), $"https://{url.Authority}");
        var known = SavedLogin.Read(file) is { } earlier && earlier.Address == address ? earlier.Fingerprint : null;
        var given = parse.GetValue(_fingerprint)?.Replace(":", "", StringComparison.Ordinal).ToLowerInvariant();
        var clusterKey = given is null ? ReadClusterKey(parse) : null;
        var login = await EstablishTrustAsync(new SavedLogin(address, given ?? known, null), clusterKey, stop);
        if (parse.GetValue(_token)) login = login with { Token = WrittenText.ReadLine(new StandardInput(stop))?.Trim() ?? "" };

        using var api = login.Open();
        var session = login.Token is null
            ? await LogInByPasswordAsync(api, parse.GetValue(_user) ?? Environment.UserName, parse.GetValue(_password), stop)
            : await api.AskAsync<Session>($"GET session", null, stop);
        (login with { Token = session.Token ?? login.Token }).Write(file);
        Output.Write(
            parse.GetValue(common.Json), new { Address = address, session.Name, session.Role, session.Expires },
            $"Logged in to {address} as {session.Name} until {session.Expires:u}.");
    }

    private string? ReadClusterKey(ParseResult parse) => parse.GetValue(_data) is { } data
        ? ClusterKey.FingerprintOf(GatewayPlace.FindSecret(common, parse, SettingSources.Open(null, environment), data))
        : null;

    /// <summary>Asks for a password, and for a one-time code if the gateway wants one.</summary>
    private static async Task<Session> LogInByPasswordAsync(ApiClient api, string user, bool fromInput, CancellationToken stop)
    {
        using var input = new StandardInput(stop);
        var logon = new Logon(user, UserInput.ReadPassword(input, fromInput, isNew: false));
        try
        {
            var session = await api.AskAsync<Session>($"POST session", logon, stop);
            if (session.SecondFactor == FactorState.Missing)
            {
                await Console.Error.WriteLineAsync(
                    "nasgate: you must set up a second factor first: run nasgate account enrol", CancellationToken.None);
            }

            return session;
        }
        catch (CodeNeededException)
        {
            return await api.AskAsync<Session>($"POST session", logon with { Otp = UserInput.ReadCode(input) }, stop);
        }
    }

    /// <summary>Before any secret is sent: asks the user if neither an authority nor a known fingerprint vouches for the key.</summary>
    /// <param name="clusterKey">A further fingerprint that is trusted, or null.</param>
    private static async Task<SavedLogin> EstablishTrustAsync(SavedLogin login, string? clusterKey, CancellationToken stop)
    {
        string? shown = null;
        using var api = login.Open(fingerprint => shown = fingerprint);
        try
        {
            await api.AskAsync<Health>($"GET health", null, stop);
            return login;
        }
        catch (Exception error) when (Failure.IsOfCall(error) && shown is not null)
        {
            if (shown != clusterKey) await ConfirmAsync(login, shown, stop);
            return login with { Fingerprint = shown };
        }
    }

    private static async Task ConfirmAsync(SavedLogin login, string shown, CancellationToken stop)
    {
        var fact =
            $"the key of {login.Address} has the SHA-256 {shown}{(login.Fingerprint is null ? "" : ", which is not the expected one")}";
        if (Console.IsInputRedirected || login.Fingerprint is not null)
        {
            throw new OperationException(
                ErrorCode.Unauthenticated, $"{fact}; if nasgate console on the gateway prints the same, pass it with --fingerprint");
        }

        var prompts = Terminal.OpenForPrompts();
        prompts.WriteLine(fact);
        if (!await prompts.ConfirmAsync("Does nasgate console on the gateway print the same?", defaultValue: false, stop))
            throw new OperationException(ErrorCode.Unauthenticated, "the key is not trusted");
    }
}
