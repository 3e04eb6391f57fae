using Gateway.Cluster.Records;
using Gateway.FileSystem;
using Gateway.Hosting;

namespace Gateway.Administration.Operations.Accounts;

/// <summary>Deletes API tokens whose makers have gone, so that they do not come back with them (ADR 57).</summary>
internal sealed class EndedTokens(GatewayParts gateway)
{
    private readonly TokenMakers _makers = new(gateway);

    /// <summary>Needs no control plane while there are none.</summary>
    public async Task RemoveAsync(CancellationToken cancellation)
    {
        var suspects = gateway.Administration.Known.Tokens.Where(token => _makers.RoleOf(token.Value) is null).ToList();
        if (suspects.Count == 0) return;

        // What is known about a maker may be older than the token.
        await gateway.Administration.ReadAsync(cancellation);
        await gateway.Users.ReadAsync(cancellation);
        foreach (var ofOne in suspects.GroupBy(token => TokenMaker.Of(token.Value.Id)! with { At = default }))
        {
            if (!await _makers.RefreshAsync(ofOne.Key, cancellation)) continue;

            foreach (var (name, token) in ofOne.Where(one => _makers.RoleOf(one.Value) is null))
                await EndAsync(name, token, ofOne.Key, cancellation);
        }
    }

    private async Task EndAsync(string name, TokenRecord token, TokenMaker maker, CancellationToken cancellation)
    {
        var isThere = false;
        await gateway.Administration.ChangeAsync(
            known => (isThere = known.Tokens.GetValueOrDefault(name) == token) ? known with { Tokens = known.Tokens.Remove(name) } : known,
            cancellation);
        if (isThere) gateway.Audit.Note(new Origin("HTTP", maker.Name, ""), "administer", "ok", $"token {name} has ended with its maker");
    }
}
