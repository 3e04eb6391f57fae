using System.Text;
using Gateway.Cluster;
using Gateway.Hosting;
using Gateway.Users;

namespace Gateway.Operations;

/// <summary>Gives a user of the domain a record like that of an own user, so that one logon and one second factor serve both.</summary>
internal sealed class ConsoleUsers(GatewayParts gateway)
{
    /// <param name="ticket">Null for an own user.</param>
    public UserRecord? Find(string name, AuthenticatedUser? ticket) =>
        ticket is null ? gateway.Users.Known.Newest.Users.GetValueOrDefault(name) : RecordOf(ticket);

    /// <summary>The role is the highest of the user and the groups. The SID takes the place of the secret: it binds sessions.</summary>
    public UserRecord RecordOf(AuthenticatedUser user)
    {
        var (known, domain) = (gateway.Administration.Known, gateway.Users.Lookup);
        var sid = domain.SidOf(user.Uid) ?? "";
        var roles = user.Groups.Append(user.Gid).Append(user.Uid)
            .Select(id => known.DomainRoles?.GetValueOrDefault(domain.SidOf(id) ?? ""));
        return new UserRecord
        {
            Name = user.Name,
            Uid = user.Uid,
            Gid = user.Gid,
            Secret = Encoding.ASCII.GetBytes(sid),
            Disabled = !gateway.Users.Domain.Admits(user),
            Role = roles.Max(given => given?.Role ?? Role.None),
            Factor = known.DomainFactors?.GetValueOrDefault(sid),
            Domain = (sid, user),
        };
    }

    /// <inheritdoc cref="FactorUpdate"/>
    public async ValueTask<UserRecord> UpdateFactorAsync(
        UserRecord user, Func<SecondFactor?, SecondFactor?> change, CancellationToken cancellation)
    {
        if (user.Domain is not var (sid, _))
            return await gateway.Users.UpdateAsync(user, now => now with { Factor = change(now.Factor) }, cancellation);

        SecondFactor? written = null;
        await gateway.Administration.ChangeAsync(
            known => known.DomainFactors?.GetValueOrDefault(sid) is var now && (now?.Secret).AsSpan().SequenceEqual(user.Factor?.Secret)
                ? With(known, sid, written = change(now))
                : throw OperationException.Conflict("your second factor was changed meanwhile: log in again"),
            cancellation);
        return user with { Factor = written };
    }

    /// <summary>For an administrator. The name is that of an own user, or of a user of the domain.</summary>
    public async Task RemoveFactorAsync(string name, CancellationToken cancellation)
    {
        var domain = gateway.Users.Lookup;
        if (await domain.FindAsync(name, cancellation) is { IsGroup: false } account)
            await gateway.Administration.ChangeAsync(known => With(known, domain.SidOf(account.Id)!, null), cancellation);
        else await gateway.Users.RemoveFactorAsync(name, cancellation);
    }

    private static AdministrationRecord With(AdministrationRecord known, string sid, SecondFactor? factor) =>
        known with { DomainFactors = factor is null ? known.DomainFactors?.Remove(sid) : (known.DomainFactors ?? []).SetItem(sid, factor) };
}
