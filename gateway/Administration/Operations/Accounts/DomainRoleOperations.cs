using Gateway.Cluster.Records;
using Gateway.FileSystem.Security;
using Gateway.Hosting;
using Gateway.Identity.Users;
using Gateway.Identity.Users.Domains;

namespace Gateway.Administration.Operations.Accounts;

/// <summary>Manages the roles of users and groups of the domain.</summary>
internal sealed class DomainRoleOperations(GatewayParts gateway)
{
    public async Task<List<DomainRoleReport>> ListAsync(CancellationToken cancellation)
    {
        var roles = (await gateway.Administration.ReadAsync(cancellation)).DomainRoles ?? [];
        await gateway.Users.Lookup.LearnAsync(roles.Keys.Select(IdOf).OfType<uint>(), cancellation);
        return [.. roles.Select(one => Describe(one.Key, one.Value)).OrderBy(one => one.Name, UserName.Comparer)];
    }

    public async Task SetAsync(string name, Role role, CancellationToken cancellation)
    {
        if (role == Role.None) throw new OperationException(ErrorCode.Invalid, "a role is needed", "see nasgate domain role remove");

        var account = await gateway.Users.Lookup.RequireAsync(name, cancellation);
        var (sid, given) = (gateway.Users.Lookup.SidOf(account.Id)!, new DomainRole(account.Name, account.IsGroup, role));

        if ((await gateway.Administration.ReadAsync(cancellation)).DomainRoles?.ContainsKey(sid) != true)
            await WriteCutoffAsync(gateway, account.Id, cancellation);

        await gateway.Administration.ChangeAsync(
            known => known with { DomainRoles = (known.DomainRoles ?? []).SetItem(sid, given) }, cancellation);
    }

    /// <param name="name">A name or SID of the list. So this needs no domain controller, and works for deleted accounts.</param>
    public async Task<List<DomainRoleReport>> FindAsync(string name, CancellationToken cancellation)
    {
        var full = gateway.Users.Lookup.Qualify(name) ?? name;
        var found = (await ListAsync(cancellation)).FindAll(one => one.Sid == name || UserName.Comparer.Equals(one.Name, full));
        return found.Count > 0 ? found : throw new OperationException(
            ErrorCode.NotFound, $"'{UserName.ForLog(name)}' has no role of its own", "see nasgate domain role list");
    }

    /// <inheritdoc cref="FindAsync"/>
    public async Task RemoveAsync(string name, CancellationToken cancellation)
    {
        var found = await FindAsync(name, cancellation);
        await gateway.Administration.ChangeAsync(
            known => known with { DomainRoles = known.DomainRoles?.RemoveRange(found.Select(one => one.Sid)) }, cancellation);
    }

    private uint? IdOf(string text) => Sid.TryParse(text, out var sid) ? gateway.Users.Domain.Newest?.Ids?.IdOf(sid) : null;

    private DomainRoleReport Describe(string sid, DomainRole role) =>
        new((IdOf(sid) is { } id ? gateway.Users.Lookup.Recall(id)?.Name : null) ?? role.Name, sid, role.IsGroup, role.Role);

    /// <summary>Call it before an account gets its first role, so that its ended sessions and tokens do not return.</summary>
    private static async Task WriteCutoffAsync(GatewayParts gateway, uint id, CancellationToken cancellation)
    {
        await new EndedTokens(gateway).RemoveAsync(cancellation);
        var cutoff = new Cutoff(gateway.Time.GetUtcNow(), id, IsOfRole: true);
        await gateway.Users.Domain.ChangeAsync(known => known!.Record.WithCutoffs([cutoff], cutoff.At), cancellation);
    }
}

/// <param name="Name">The name of the account; if no controller knows it, the one that it had when it got the role.</param>
/// <param name="Sid">The SID by which the role is stored.</param>
/// <param name="IsGroup">All members of the group have the role.</param>
internal sealed record DomainRoleReport(string Name, string Sid, bool IsGroup, Role Role);

internal sealed record DomainRoleChange(Role Role);
