using Gateway.Cluster.Records;
using Gateway.Hosting;
using Gateway.Identity.Users;

namespace Gateway.Administration.Operations.Accounts;

/// <summary>Ties API tokens to the people who have made them (ADR 57).</summary>
internal sealed class TokenMakers(GatewayParts gateway)
{
    /// <summary>How long the maker of a token is followed in the domain. Each round of the upkeep extends it.</summary>
    private static readonly TimeSpan FollowedFor = TimeSpan.FromHours(1);

    private readonly ConsoleUsers _users = new(gateway);

    /// <summary>The maker of a token that a person makes now.</summary>
    /// <param name="ticket">Null for an own user.</param>
    public TokenMaker MakerOf(string name, AuthenticatedUser? ticket)
    {
        var user = _users.Find(name, ticket) ?? throw UserDirectory.NoSuchUser(name);
        var roles = ticket is null ? [] : new DomainUsers(gateway).ListRoles(ticket);
        var through = roles.Count > 0 ? roles.MaxBy(one => one.Role).Id : ticket?.Uid;
        return new TokenMaker(user.Name, user.IssueAt(gateway.Time.GetUtcNow()), user.Uid, through);
    }

    /// <summary>Learns from the domain about a maker who is one of its users. False if that is not possible.</summary>
    public ValueTask<bool> FollowAsync(TokenMaker? maker, CancellationToken cancellation) => maker is { Uid: { } uid, Through: not null }
        ? gateway.Users.Standings.FollowAsync(uid, gateway.Time.GetUtcNow() + FollowedFor, cancellation)
        : new(true);

    /// <summary>The role that the token has now; none while its maker lacks a required second factor. Null if it has ended.</summary>
    public Role? RoleOf(TokenRecord token)
    {
        if (TokenMaker.Of(token.Id) is not { Uid: { } uid } maker) return token.Role;

        // In the domain, the role may pass from one group to another. A token that is left without one is deleted before any is given.
        var user = maker.Through is { } through
            ? _users.RecordOf(new() { Name = maker.Name, Uid = uid, Gid = through, Groups = [] }) with { RoleGivenAt = null }
            : _users.Find(maker.Name, null);
        if (user?.Uid != uid || !user.Honours(maker.At, hadRole: true)) return null;

        return _users.FactorOf(user) == FactorState.Missing ? Role.None : (Role)Math.Min((int)token.Role, (int)user.Role);
    }

    /// <summary>Reads the account from the domain again if the maker is a domain user. False if no controller answers.</summary>
    public async Task<bool> RefreshAsync(TokenMaker maker, CancellationToken cancellation) =>
        maker.Through is null || gateway.Users.Lookup.Member is null || !gateway.Users.Lookup.Contains(maker.Uid!.Value)
        || (await FollowAsync(maker, cancellation) && await gateway.Users.Standings.RefreshAsync(maker.Uid.Value, cancellation));
}
