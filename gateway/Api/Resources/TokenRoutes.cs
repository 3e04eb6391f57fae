using Gateway.Api.Access;
using Gateway.Cluster;
using Gateway.Operations;
using Gateway.Users;

namespace Gateway.Api.Resources;

/// <summary>Tokens for scripts.</summary>
internal static class TokenRoutes
{
    private const int DaysMax = 3650;

    public static IEnumerable<Route> All =>
    [
        new Route("GET tokens", Role.Administrator, "token list", "The tokens of scripts").Answers(ListAsync),
        new Route("POST tokens", Role.Administrator, "token create", "Make a token. It is shown only here")
            .Answers<NewToken, Session>(MakeAsync),
        new Route("DELETE tokens/{name}", Role.Administrator, "token revoke", "Revoke a token").Does(call => call.ChangeAsync(
            known => known.Tokens.ContainsKey(call["name"])
                ? known with { Tokens = known.Tokens.Remove(call["name"]) }
                : throw ApiException.Missing("token", call["name"]))),
    ];

    private static async Task<List<Session>> ListAsync(ApiCall call) =>
    [
        .. (await call.Gateway.Administration.ReadAsync(call.Aborted)).Tokens.OrderBy(token => token.Key, StringComparer.Ordinal)
            .Select(token => new Session(token.Key, token.Value.Role, token.Value.Expires, null)),
    ];

    private static async Task<Session> MakeAsync(ApiCall call, NewToken wanted)
    {
        if (UserName.MistakeIn(wanted.Name) is { } mistake) throw ApiException.Invalid($"a token is named like a user: {mistake}");
        if (wanted.Role <= Role.None || wanted.Days is < 1 or > DaysMax)
            throw ApiException.Invalid($"a token has a role, and 1 to {DaysMax} days");

        call.Subject = $"{wanted.Name}, {ApiJson.NameOf(wanted.Role)}";
        var token = new TokenRecord(TokenSeal.NewId(), wanted.Role, call.Now.AddDays(wanted.Days));
        await call.ChangeAsync(known => known.Tokens.ContainsKey(wanted.Name)
            ? throw new ApiException(409, $"there is a token '{wanted.Name}' already")
            : known with { Tokens = known.Tokens.Add(wanted.Name, token) });
        var identity = new Identity(IdentityKind.Script, wanted.Name, token.Role) { Id = token.Id, Expires = token.Expires };
        return new Session(wanted.Name, token.Role, token.Expires, call.Api.Logons.Tokens.Seal(identity));
    }
}
