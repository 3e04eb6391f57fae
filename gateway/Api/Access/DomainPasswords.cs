using System.Net;
using Gateway.Hosting;
using Gateway.Operations;
using Gateway.Users;
using Gateway.Users.Domains;

namespace Gateway.Api.Access;

/// <summary>Has the domain check the password of one of its users. Any thread.</summary>
internal sealed class DomainPasswords(GatewayParts gateway, ConsoleUsers users)
{
    /// <summary>The throttle counts a failure only when it is known. So few checks may wait for a domain controller.</summary>
    private readonly FairSlots _checks = new(total: 16, each: 4);

    /// <summary>Gives a session the groups and the end of a ticket.</summary>
    public static Identity WithTicket(Identity identity, AuthenticatedUser ticket) =>
        PackedIds.Pack(ticket) is { Length: <= PackedIds.BytesMax } ids
            ? identity with { Ids = ids, Expires = ticket.TicketEnd!.Value }
            : throw new ApiException(403, "you are in too many groups of other domains to use the console");

    /// <summary>The same for every name without the domain, so it reveals no account.</summary>
    public string? AdviceFor(string name) => gateway.Users.Lookup is { Member: { } domain } lookup && lookup.Qualify(name) is null
        ? $"users of the domain log in as NAME@{domain.Realm.ToLowerInvariant()}"
        : null;

    /// <summary>Null if the domain refuses.</summary>
    public async Task<UserRecord?> CheckAsync(string name, string password, IPAddress client, CancellationToken cancellation)
    {
        if (password.Length == 0 || gateway.Users is not { Lookup.Member: not null, Domain.Accounts: { } accounts }) return null;

        using var slot = _checks.TryTake(client.ToString()) ?? throw new ApiException(429, "too many logins are in progress");
        try
        {
            // A client that hangs up must not keep its failure from being counted.
            if (await accounts.LogOnAsync(name, password, client, CancellationToken.None) is not { IsOfDomain: true } user) return null;

            // An older record may lack the second factor.
            await gateway.Administration.ReadAsync(cancellation);
            return users.RecordOf(user);
        }
        catch (DomainUnavailableException error)
        {
            gateway.Users.Tickets.Advice.Give(client, LogonFailure.Unavailable, $"a login needs a domain controller: {error.Message}");
            throw new ApiException(503, "no domain controller answers", "try again later, or log in as a local user");
        }
    }
}
