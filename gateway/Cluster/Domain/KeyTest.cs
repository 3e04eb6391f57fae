using Gateway.Identity.Kerberos;
using Gateway.Identity.Users.Domains;
using Gateway.Protocol.Kerberos;
using static Gateway.Cluster.Domain.DomainCheck;

namespace Gateway.Cluster.Domain;

/// <summary>Does what a client does: gets a new ticket for each of the cluster's names, and opens it. Any thread.</summary>
internal sealed class KeyTest(Controllers controllers, Keyring keyring)
{
    public static string RepairOf(DomainRecord domain) => domain.Keys?.Current.Password is null
        ? "import the account's present keys: nasgate domain keytab import FILE"
        : $"join again: nasgate domain join {domain.Realm.ToLowerInvariant()} --replace";

    /// <param name="keytab">Null if it does not open.</param>
    public async Task<List<DomainCheck>> RunAsync(DomainRecord domain, byte[]? keytab, CancellationToken cancellation)
    {
        if (!GssApi.IsInstalled) return [OfLibrary()];
        if (keytab is null) return [Problem(KeysTopic, "the keys were sealed with another secret of the cluster", RepairOf(domain))];

        try
        {
            return await controllers.UseAsync(domain, (controller, limit) => TestAsync(controller, domain, keytab, limit), cancellation);
        }
        catch (DomainUnavailableException error)
        {
            // Gateways do not need the KDC of a plain realm.
            return domain.Sid is null
                ? [Warning(ControllerTopic, $"the keys are not tested: {error.Message}", "domain keytab import --server names a KDC")]
                : [Problem(ControllerTopic, error.Message, ReachAdvice)];
        }
    }

    private static DomainCheck Open(string service, byte[]? token, DomainRecord domain, byte[] keytab)
    {
        if (token is null || ApRequest.TryParse(token) is not { } ticket)
        {
            // An imported account may be meant for one protocol.
            return domain.Keys?.Current.Password is null
                ? Warning(KeysTopic, $"the realm does not know {service}", "clients of that protocol need this principal, and its keys")
                : Problem(KeysTopic, $"the domain does not know {service}", RepairOf(domain));
        }

        if (!KeytabEntry.IsAes(ticket.KeyType))
            return Problem(KeysTopic, $"tickets for {service} do not use AES", "set msDS-SupportedEncryptionTypes of the account to 24");

        try
        {
            using var context = new GssContext();
            context.Accept(keytab, token);
            return Ok(KeysTopic, $"tickets for {service} open with key {ticket.KeyVersion}");
        }
        catch (GssException)
        {
            var isExpected = domain.Keys?.Current.Password is not null
                || (Keytab.TryParse(keytab, out var keys) && keys.Any(key => key.Name.Equals(service, StringComparison.OrdinalIgnoreCase)));
            return isExpected
                ? Problem(KeysTopic, $"tickets for {service} do not open: they need key {ticket.KeyVersion}", RepairOf(domain))
                : Warning(KeysTopic, $"the keytab has no key for {service}", "clients of that protocol need it");
        }
    }

    private static DomainCheck Explain(KerberosException error, DomainRecord domain) => error.IsSkew
        ? Problem(ClockTopic, "the clock differs from the controller's", ClockAdvice)
        : Problem(
            KeysTopic, $"the controller refuses the keys of {domain.Account ?? domain.Names[0]}: {error.Message}",
            error.Error == KerberosException.Revoked ? "enable the account in the domain" : RepairOf(domain));

    private async Task<List<DomainCheck>> TestAsync(Controller controller, DomainRecord domain, byte[] keytab, CancellationToken limit)
    {
        List<DomainCheck> checks = domain.Sid is null ? [Of(controller)] : [Of(controller), OfClock(controller.Skew)];
        if (checks[^1].Result == CheckResult.Problem) return checks;

        try
        {
            using var tickets = controller.OpenTickets(limit);
            await keyring.LogOnAsync(tickets, domain);
            foreach (var service in domain.Names.SelectMany(name => DomainNames.Services.Select(kind => $"{kind}/{name}")))
                checks.Add(Open(service, await tickets.FindTokenAsync(service), domain, keytab));
            if (domain.Sid is null) return checks;

            using var ldap = await controller.BindAsync(tickets, limit);
            if (await DomainSession.ReadRidPoolAsync(ldap, controller.Root, limit) is { } pool) checks.Add(OfRids(pool, domain));
        }
        catch (KerberosException error) when (!Controllers.IsOutage(error))
        {
            checks.Add(Explain(error, domain));
        }
        catch (LdapException error) when (!Controllers.IsOutage(error))
        {
            checks.Add(Problem(ControllerTopic, $"{controller.Name} refuses LDAP: {error.Message}", "allow binds by Kerberos on port 389"));
        }

        return checks;
    }
}
