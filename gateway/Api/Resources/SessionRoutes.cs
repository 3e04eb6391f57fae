using Gateway.Api.Access;
using Gateway.Users;

namespace Gateway.Api.Resources;

/// <summary>Login and logout.</summary>
internal static class SessionRoutes
{
    private static readonly TimeSpan Life = TimeSpan.FromHours(12);

    public static IEnumerable<Route> All =>
    [
        new Route("POST session", Role.None, "login", "Log in with a name and a password, or with the code of a link")
            .Unaudited().Answers<Logon, Session>(LogOnAsync),
        new Route("GET session", Role.Viewer, "login", "Get the caller's name and role").Shows(call => ToSession(call.Identity, null)),
        new Route("DELETE session", Role.Viewer, "logout", "Log out").Unaudited().Does(LogOffAsync),
        new Route("POST links", Role.Administrator, "console", "Create a one-time link that logs in as the caller").Shows(MakeLink),
    ];

    private static Session ToSession(Identity identity, string? token) => new(identity.Name, identity.Role, identity.Expires, token);

    private static async Task<Session> LogOnAsync(ApiCall call, Logon logon)
    {
        var (logons, from) = (call.Api.Logons, call.Identity.From);
        var identity = logon.Code.Length == 0
            ? await logons.Passwords.LogOnAsync(logon.Name, logon.Password, from, call.Aborted)
            : logons.Links.Take(logon.Code)
                ?? throw new ApiException(401, "this link was already used or has expired", "nasgate console prints a new one");

        // A link continues the session or token that created it, so it cannot outlive it.
        if (identity.Id.Length == 0) identity = identity with { Id = TokenSeal.NewId(), Expires = call.Now + Life };
        call.Gateway.Audit.Note((identity with { From = from }).Origin, "logon", "ok");
        return ToSession(identity, logons.Tokens.Seal(identity));
    }

    private static Task LogOffAsync(ApiCall call) => call.Identity is { Kind: IdentityKind.Script } or { Id: "" }
        ? Task.CompletedTask
        : call.ChangeAsync(known => known with { EndedSessions = known.EndedSessions.SetItem(call.Identity.Id, call.Identity.Expires) });

    private static ConsoleLink MakeLink(ApiCall call)
    {
        var code = call.Api.Logons.Links.Make(call.Identity);
        var addresses = new[] { call.Api.LocalAddress, call.Api.NetworkAddress }.OfType<string>();
        return new ConsoleLink([.. addresses.Select(address => $"{address}/#code={code}")], call.Api.Certificates.Fingerprint);
    }
}

internal sealed record Logon(string Name = "", string Password = "", string Code = "")
{
    public override string ToString() => Name;
}

/// <param name="Token">Only in the response to a login.</param>
internal sealed record Session(string Name, Role Role, DateTimeOffset Expires, string? Token);

/// <param name="Urls">On the gateway's machine, and from the network. Only one of them can be used.</param>
internal sealed record ConsoleLink(IReadOnlyList<string> Urls, string Fingerprint);
