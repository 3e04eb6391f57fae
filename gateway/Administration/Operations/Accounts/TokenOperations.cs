using Gateway.Cluster.Records;
using Gateway.Hosting;
using Gateway.Identity.Users;

namespace Gateway.Administration.Operations.Accounts;

/// <summary>Manages the records of API tokens. A token is valid only while its record exists, and its maker has a role (ADR 57).</summary>
internal sealed class TokenOperations(GatewayParts gateway)
{
    private const int DaysMax = 3650;

    private readonly EndedTokens _ended = new(gateway);

    public TokenMakers Makers { get; } = new(gateway);

    public async Task<IEnumerable<KeyValuePair<string, TokenRecord>>> ListAsync(CancellationToken cancellation)
    {
        await gateway.Administration.ReadAsync(cancellation);
        await _ended.RemoveAsync(cancellation);
        return gateway.Administration.Known.Tokens.OrderBy(token => token.Key, StringComparer.Ordinal);
    }

    /// <param name="id">It distinguishes the token from earlier ones of the same name.</param>
    public async Task<TokenRecord> AddAsync(NewToken wanted, string id, CancellationToken cancellation)
    {
        if (UserName.MistakeIn(wanted.Name) is { } mistake)
            throw OperationException.Invalid($"token names follow the rules for user names: {mistake}");
        if (wanted.Role <= Role.None || wanted.Days is < 1 or > DaysMax)
            throw OperationException.Invalid($"a token needs a role, and a lifetime of 1 to {DaysMax} days");

        await _ended.RemoveAsync(cancellation);
        var token = new TokenRecord(id, wanted.Role, gateway.Time.GetUtcNow().AddDays(wanted.Days));
        await gateway.Administration.ChangeAsync(
            known => known.Tokens.ContainsKey(wanted.Name)
                ? throw OperationException.AlreadyExists("token", wanted.Name)
                : known with { Tokens = known.Tokens.Add(wanted.Name, token) },
            cancellation);
        return token;
    }

    public Task RemoveAsync(string name, CancellationToken cancellation) => gateway.Administration.ChangeAsync(
        known => known.Tokens.ContainsKey(name)
            ? known with { Tokens = known.Tokens.Remove(name) }
            : throw OperationException.NotFound("token", name),
        cancellation);
}

/// <param name="Name">The name under which the token is listed and audited.</param>
/// <param name="Days">The lifetime, from 1 to 3650 days. The default is 90.</param>
internal sealed record NewToken(string Name, Role Role, int Days = 90);
