using System.Net;
using System.Security.Cryptography;
using Gateway.Hosting;
using Gateway.Smb.Authentication;
using Gateway.Users;

namespace Gateway.Api.Access;

/// <summary>Authenticates users by password. Any thread.</summary>
internal sealed class PasswordLogon(GatewayParts gateway)
{
    private readonly LogonThrottle _throttle = new(gateway.Time);

    // The secret is sealed with a random nonce, so its hash says nothing about the password.
    public static string StampOf(UserRecord user) => Convert.ToHexString(SHA256.HashData(user.Secret), 0, 8);

    /// <summary>Checks a password, after a delay that depends on earlier failures.</summary>
    public async Task<Identity> LogOnAsync(string name, string password, string from, CancellationToken cancellation)
    {
        var (address, shown) = (IPAddress.Parse(from), UserName.ForLog(UserName.ToStored(name)));
        var wait = _throttle.Reserve(shown, address) ?? throw new ApiException(429, "too many failed logins; wait a few seconds");
        await Task.Delay(wait, gateway.Time, cancellation);

        var user = await gateway.Users.FindAsync(name, cancellation);
        var isRight = gateway.Users.HasPassword(user, password) && user is { Disabled: false };
        var identity = new Identity(IdentityKind.Person, user?.Name ?? shown, isRight ? user!.Role : Role.None, from);
        if (identity.Role > Role.None)
        {
            _throttle.Succeeded(shown, address);
            return identity with { Stamp = StampOf(user!) };
        }

        _throttle.Failed(shown, address);
        gateway.Audit.Note(identity.Origin, "logon", "denied");
        throw isRight
            ? new ApiException(
                403, $"{identity.Name} has no role", $"an administrator can grant one: nasgate user set {identity.Name} --role viewer")
            : new ApiException(401, "wrong user name or password");
    }
}
