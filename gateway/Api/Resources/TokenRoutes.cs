using Gateway.Api.Access;
using Gateway.Operations;
using Gateway.Users;

namespace Gateway.Api.Resources;

/// <summary>Tokens for scripts.</summary>
internal static class TokenRoutes
{
    public static IEnumerable<Route> All =>
    [
        new Route("GET tokens", Role.Administrator, "token list", "List the tokens of scripts").Answers(ListAsync),
        new Route("POST tokens", Role.Administrator, "token add", "Create a token. It is returned only once")
            .Answers<NewToken, Session>(AddAsync),
        new Route("DELETE tokens/{name}", Role.Administrator, "token remove", "Revoke a token")
            .Does(call => call.Operations.Tokens.RemoveAsync(call["name"], call.Aborted)),
    ];

    private static async Task<List<Session>> ListAsync(ApiCall call) =>
    [
        .. (await call.Operations.Tokens.ListAsync(call.Aborted))
            .Select(token => new Session(token.Key, token.Value.Role, token.Value.Expires, null)),
    ];

    private static async Task<Session> AddAsync(ApiCall call, NewToken wanted)
    {
        call.Subject = $"{UserName.ForLog(wanted.Name)}, {ApiJson.NameOf(wanted.Role)}";
        var token = await call.Operations.Tokens.AddAsync(wanted, TokenSeal.NewId(), call.Aborted);
        var identity = new Identity(IdentityKind.Script, wanted.Name, token.Role) { Id = token.Id, Expires = token.Expires };
        return new Session(wanted.Name, token.Role, token.Expires, call.Api.Logons.Tokens.Seal(identity));
    }
}
