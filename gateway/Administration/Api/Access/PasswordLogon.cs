using System.Net;
using System.Security.Cryptography;
using Gateway.Administration.Operations.Accounts;
using Gateway.Hosting;
using Gateway.Identity.Users;
using Gateway.Smb.Authentication;

namespace Gateway.Administration.Api.Access;

/// <summary>Authenticates users by their password, and by a one-time code if they have a second factor. Any thread.</summary>
internal sealed class PasswordLogon(GatewayParts gateway, AccountOperations accounts)
{
    private readonly LogonThrottle _throttle = new(gateway.Time);
    private readonly DomainPasswords _domain = new(gateway, accounts.Users);

    // The secrets are sealed with a random nonce, so their hash says nothing about the password or the key.
    public static string StampOf(UserRecord user) =>
        Convert.ToHexString(SHA256.HashData([.. user.Secret, .. user.Factor?.Secret ?? []]), 0, 8);

    /// <summary>Gives an identity the rights that its user has now. One whose second factor is missing has no role.</summary>
    public ApiIdentity Describe(ApiIdentity identity, UserRecord user)
    {
        var factor = accounts.Users.FactorOf(user);
        return identity with { Role = factor == FactorState.Missing ? Role.None : user.Role, Factor = factor, Stamp = StampOf(user) };
    }

    /// <summary>The same for the identity of a token; null if its session has ended.</summary>
    public ApiIdentity? Readmit(ApiIdentity claimed)
    {
        var ticket = claimed.FindDomainUser();
        var user = accounts.Users.Find(claimed.Name, ticket);
        if (user is null || !user.Honours(claimed.Issued, hadRole: claimed.Role > Role.None) || StampOf(user) != claimed.Stamp) return null;

        var now = user.Domain?.Ticket;
        return Describe(ReferenceEquals(now, ticket) ? claimed : DomainPasswords.WithGroups(claimed, now!), user);
    }

    /// <param name="code">Null if the user has given none.</param>
    public async Task<ApiIdentity> LogOnAsync(string name, string password, string? code, string from, CancellationToken cancellation)
    {
        var user = await CheckAsync(name, password, from, cancellation)
            ?? throw new ApiException(401, "wrong user name or password", _domain.AdviceFor(name));
        var identity = Describe(new ApiIdentity(IdentityKind.Person, user.Name, Role.None, from), user);
        identity = identity with { Issued = user.IssueAt(gateway.Time.GetUtcNow()) };
        if (user.Domain is var (_, ticket)) identity = DomainPasswords.WithTicket(identity, ticket);
        if (user.Factor is null) return identity;
        if (string.IsNullOrEmpty(code))
            throw new ApiException(401, "the code from your authenticator app is missing") { Needs = LogonStep.Otp };
        if (await accounts.Factors.AcceptAsync(user, code, cancellation)) return identity;

        gateway.Audit.Note(identity.Origin, "logon", "denied", "wrong code");
        throw new ApiException(401, "the code is wrong, or was already used", "wait for the next one") { Needs = LogonStep.Otp };
    }

    /// <summary>Checks a password, after a delay that depends on earlier failures. Null if it is wrong, or the user is disabled.</summary>
    public async Task<UserRecord?> CheckAsync(string name, string password, string from, CancellationToken cancellation)
    {
        var qualified = gateway.Users.Lookup.Qualify(name);
        var (address, shown) = (IPAddress.Parse(from), UserName.ForLog(UserName.ToStored(qualified ?? name)));
        var wait = _throttle.Reserve(shown, address) ?? throw new ApiException(429, "too many failed logins; wait a few seconds");
        await Task.Delay(wait, gateway.Time, cancellation);

        var user = await gateway.Users.FindAsync(name, cancellation);
        var isOfDomain = user is null && gateway.Users.Lookup.MayName(name);
        if (isOfDomain) user = await _domain.CheckAsync(name, password, address, cancellation);
        if ((isOfDomain || gateway.Users.HasPassword(user, password)) && user is { Disabled: false })
        {
            _throttle.Succeeded(shown, address);
            return user;
        }

        _throttle.Failed(shown, address);
        gateway.Audit.Note(new ApiIdentity(IdentityKind.Person, user?.Name ?? shown, Role.None, from).Origin, "logon", "denied");
        return null;
    }
}
