using System.Text.Json.Serialization;
using Gateway.Administration.Api.Access;
using Gateway.Cluster.Records;
using Gateway.Identity.Users;

namespace Gateway.Administration.Api.Resources;

/// <summary>Login and logout.</summary>
internal static class SessionRoutes
{
    private static readonly TimeSpan Life = TimeSpan.FromHours(12);

    public static IEnumerable<Route> All =>
    [
        new Route("POST session", Role.None, "login", "Log in with a name and a password, or with the code of a link")
            .Unaudited().Answers<Logon, Session>(LogOnAsync),
        new Route("GET session", Role.Viewer, "login", "Get the caller's name and role").Shows(call => Session.Of(call.Identity, null)),
        new Route("DELETE session", Role.Viewer, "logout", "Log out").Unaudited().Does(LogOffAsync),
        new Route("POST links", Role.Administrator, "console", "Create a one-time link that logs in as the caller").Shows(MakeLink),
    ];

    private static async Task<Session> LogOnAsync(ApiCall call, Logon logon)
    {
        var (logons, from) = (call.Api.Logons, call.Identity.From);
        var identity = logon.Code.Length == 0
            ? await logons.Passwords.LogOnAsync(logon.Name, logon.Password, logon.Otp, from, call.Aborted)
            : logons.Links.Take(logon.Code)
                ?? throw new ApiException(401, "this link was already used or has expired", "nasgate console prints a new one");

        // A link continues the session or token that created it, so it cannot outlive it.
        var end = identity.Ids is not null && identity.Expires < call.Now + Life ? identity.Expires : call.Now + Life;
        if (identity.Id.Length == 0) identity = identity with { Id = TokenSeal.NewId(), Expires = end };
        call.Gateway.Audit.Note((identity with { From = from }).Origin, "logon", "ok");
        return Session.Of(identity, logons.Tokens.Seal(identity));
    }

    private static Task LogOffAsync(ApiCall call) => call.Identity is { Kind: IdentityKind.Script } or { Id: "" }
        ? Task.CompletedTask
        : call.ChangeAsync(known => End(known, call.Identity));

    // Users without a role cannot fill the list, and so keep administrators from logging out.
    private static AdministrationRecord End(AdministrationRecord known, ApiIdentity identity) =>
        identity.Role == Role.None && known.EndedSessions.Count >= AdministrationRecord.EntriesMax / 2
            ? throw OperationException.LimitExceeded(AdministrationRecord.EntriesMax / 2, "logouts in twelve hours")
            : known with { EndedSessions = known.EndedSessions.SetItem(identity.Id, identity.Expires) };

    private static ConsoleLink MakeLink(ApiCall call)
    {
        var code = call.Api.Logons.Links.Make(call.Identity);
        var addresses = new[] { call.Api.LocalAddress, call.Api.NetworkAddress }.OfType<string>();
        return new ConsoleLink([.. addresses.Select(address => $"{address}/#code={code}")], call.Api.Certificates.Fingerprint);
    }
}

/// <param name="Name">The user name. Leave it out with a code.</param>
/// <param name="Code">The code from a console link, instead of name and password.</param>
internal sealed record Logon(string Name = "", string Password = "", string Code = "")
{
    /// <summary>
    /// The current code from the authenticator app. Only for users with a second factor. Left out if there is none, because earlier
    /// versions refuse the field.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Otp { get; init; }

    public override string ToString() => Name;
}

/// <param name="Name">The name of the user or token.</param>
/// <param name="Expires">When the session or token expires.</param>
/// <param name="Token">The bearer token. It is returned only when it is created.</param>
internal sealed record Session(string Name, Role Role, DateTimeOffset Expires, string? Token)
{
    /// <summary>Only for users. While it is "missing", the session has no role and can only set one up.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public FactorState? SecondFactor { get; init; }

    /// <summary>
    /// Who has made the token of a script: a user, with whom it ends, or machine:NAME or script:NAME. Absent if that is unknown.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? MadeBy { get; init; }

    public static Session Of(string name, TokenRecord record, string? token = null) =>
        new(name, record.Role, record.Expires, token) { MadeBy = TokenMaker.Of(record.Id)?.Name };

    public static Session Of(ApiIdentity identity, string? token) =>
        new(identity.Name, identity.Role, identity.Expires, token) { SecondFactor = identity.Factor };
}

/// <param name="Urls">The link for the gateway's machine, and for the network. Using one invalidates the others.</param>
internal sealed record ConsoleLink(IReadOnlyList<string> Urls, string Fingerprint);
