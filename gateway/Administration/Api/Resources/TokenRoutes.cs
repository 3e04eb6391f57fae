using Gateway.Administration.Api.Access;
using Gateway.Administration.Operations.Accounts;
using Gateway.Cluster.Records;
using Gateway.Identity.Users;

namespace Gateway.Administration.Api.Resources;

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
        [.. (await call.Operations.Tokens.ListAsync(call.Aborted)).Select(token => Session.Of(token.Key, token.Value))];

    // What a person's token makes is that person's too.
    private static TokenMaker MakerOf(ApiCall call) => call.Identity switch
    {
        { Kind: IdentityKind.Person } person => call.Operations.Tokens.Makers.MakerOf(person.Name, person.FindDomainUser()),
        { Kind: IdentityKind.Script } script when TokenMaker.Of(script.Id) is { Uid: not null } maker => maker,
        var other => new TokenMaker(other.Origin.User!, call.Now),
    };

    private static async Task<Session> AddAsync(ApiCall call, NewToken wanted)
    {
        call.Subject = $"{UserName.ForLog(wanted.Name)}, {ApiJson.NameOf(wanted.Role)}";
        var token = await call.Operations.Tokens.AddAsync(wanted, MakerOf(call).ToId(TokenSeal.NewId()), call.Aborted);
        var identity = new ApiIdentity(IdentityKind.Script, wanted.Name, token.Role) { Id = token.Id, Expires = token.Expires };
        return Session.Of(wanted.Name, token, call.Api.Logons.Tokens.Seal(identity));
    }
}
