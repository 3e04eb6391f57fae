using Gateway.Administration.Operations.Accounts;
using Gateway.Cluster.Records;
using Gateway.Hosting;

namespace Gateway.Administration.Api.Access;

/// <summary>Checks the person behind a session or the token of a script (ADR 57). Any thread.</summary>
internal sealed class TokenOwners(GatewayParts gateway)
{
    private readonly TokenMakers _makers = new(gateway);

    /// <summary>Learns from the domain about one of its users. The token may come from another gateway.</summary>
    public async ValueTask FollowAsync(ApiIdentity claimed, CancellationToken cancellation)
    {
        var isFollowed = claimed.FindDomainUser() is { } user
            ? await gateway.Users.Standings.FollowAsync(user.Uid, claimed.Expires, cancellation)
            : claimed.Kind != IdentityKind.Script || await _makers.FollowAsync(TokenMaker.Of(claimed.Id), cancellation);
        if (!isFollowed) throw new ApiException(503, "too many accounts of the domain are logged on");
    }

    /// <summary>The script with its present role; null if its token has ended.</summary>
    public ApiIdentity? ReadmitScript(ApiIdentity claimed) =>
        gateway.Administration.Known.Tokens.TryGetValue(claimed.Name, out var one) && one.Id == claimed.Id
        && _makers.RoleOf(one) is { } role
            ? claimed with { Role = role }
            : null;
}
