using Gateway.Cluster.Records;
using Gateway.Hosting;
using Gateway.Identity.Users;

namespace Gateway.Administration.Operations.Accounts;

/// <summary>Gives a user of the domain a record like that of an own user, so that one logon and one second factor serve both.</summary>
internal sealed class ConsoleUsers(GatewayParts gateway)
{
    /// <param name="ticket">Null for an own user.</param>
    public UserRecord? Find(string name, AuthenticatedUser? ticket) =>
        ticket is null ? gateway.Users.Known.Newest.Users.GetValueOrDefault(name) : RecordOf(ticket);

    /// <inheritdoc cref="DomainUsers.RecordOf"/>
    public UserRecord RecordOf(AuthenticatedUser ticket) => new DomainUsers(gateway).RecordOf(ticket);

    public FactorState FactorOf(UserRecord user) => SecondFactors.StateOf(user, gateway.Administration.Known.SecondFactor);

    /// <summary>SMB cannot ask for a code. So the role counts there only if the password alone opens the console too (ADR 57).</summary>
    public bool ManagesPermissions(AuthenticatedUser user) => gateway.Administration.IsKnown
        && Find(user.Name, user.IsOfDomain ? user : null) is { Role: Role.Administrator, Disabled: false } record
        && FactorOf(record) == FactorState.Off;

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
