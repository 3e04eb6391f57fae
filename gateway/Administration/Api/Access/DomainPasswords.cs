using System.Net;
using Gateway.Administration.Operations.Accounts;
using Gateway.Hosting;
using Gateway.Identity.Users;
using Gateway.Identity.Users.Domains;

namespace Gateway.Administration.Api.Access;

/// <summary>Has the domain check the password of one of its users. Any thread.</summary>
internal sealed class DomainPasswords(GatewayParts gateway, ConsoleUsers users)
{
    /// <summary>The throttle counts a failure only when it is known. So few checks may wait for a domain controller.</summary>
    private readonly FairSlots _checks = new(total: 16, each: 4);

    /// <summary>Gives a session the groups and the end of a ticket.</summary>
    public static ApiIdentity WithTicket(ApiIdentity identity, AuthenticatedUser ticket) =>
        WithGroups(identity, ticket) with { Expires = ticket.TicketEnd!.Value };

    public static ApiIdentity WithGroups(ApiIdentity identity, AuthenticatedUser user) =>
        PackedIds.Pack(user) is { Length: <= PackedIds.BytesMax } ids
            ? identity with { Ids = ids }
            : throw new ApiException(403, "you are in too many groups of other domains to use the console");

    /// <summary>It depends only on the form of the name, so it reveals no account.</summary>
    public string? AdviceFor(string name) => gateway.Users.Lookup is not { Member: { } domain } lookup ? null
        : lookup.Qualify(name) is null && !AccountLookup.IsPrincipalName(name)
            ? $"users of the domain log in as NAME@{domain.Realm.ToLowerInvariant()}"
        : "if your password has expired or must be changed, first change it on a computer of the domain";

    /// <summary>Null if the domain refuses.</summary>
    public async Task<UserRecord?> CheckAsync(string name, string password, IPAddress client, CancellationToken cancellation)
    {
        if (password.Length == 0 || gateway.Users is not { Lookup.Member: not null, Domain.Accounts: { } accounts }) return null;

        using var slot = _checks.TryTake(client.ToString()) ?? throw new ApiException(429, "too many logins are in progress");
        try
        {
            // A client that hangs up must not keep its failure from being counted.
            if (await accounts.LogOnAsync(name, password, client, CancellationToken.None) is not { IsOfDomain: true } user) return null;

            // Older records may lack the second factor, or a cutoff that the new session must come after.
            await gateway.Administration.ReadAsync(cancellation);
            await gateway.Users.Domain.ReadAsync(cancellation);
            return users.RecordOf(user);
        }
        catch (DomainUnavailableException error)
        {
            gateway.Users.Tickets.Advice.Give(client, LogonFailure.Unavailable, $"a login needs a domain controller: {error.Message}");
            throw new ApiException(503, "no domain controller answers", "try again later, or log in as a local user");
        }
    }
}
