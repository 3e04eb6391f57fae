using Gateway.Identity.Users.Domains;

namespace Gateway.Cluster.Domain;

/// <summary>Further names of the computer account. An account may not add them itself, so a user's password is needed.</summary>
internal sealed class DomainAliases(KnownDomain known, Controllers controllers)
{
    public async Task ChangeAsync(string alias, bool removes, string user, string password, CancellationToken cancellation)
    {
        var domain = DomainSnapshot.RequireJoined(await known.ReadAsync(cancellation));
        if (domain.Keys?.Current.Password is null)
            throw OperationException.Conflict("the keys were imported", "change the principals in the realm, and import a new keytab");

        var name = DomainNames.ParseName(alias, domain.Realm);
        if (name == domain.Names[0]) throw OperationException.Conflict($"{name} is the main name");
        if (removes && !domain.Names.Contains(name)) throw OperationException.NotFound("alias", name);
        if (Apply(domain).Names.Count > DomainNames.NamesMax) throw OperationException.LimitExceeded(DomainNames.NamesMax, "names");

        await controllers.UseAsync(domain, SetAsync, cancellation);
        await known.ChangeAsync(now => Apply(DomainSnapshot.RequireJoined(now)), cancellation);

        DomainRecord Apply(DomainRecord to) => to with { Names = [.. removes ? to.Names.Except([name]) : to.Names.Union([name])] };

        async Task<bool> SetAsync(Controller controller, CancellationToken limit)
        {
            using var ldap = await DomainSession.OpenAsync(controller, domain, user, password, limit);
            await new ComputerEntry(ldap, controller.Root, domain, limit).SetNamesAsync(Apply(domain).Names);
            return true;
        }
    }
}
