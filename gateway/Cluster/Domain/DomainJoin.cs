using Gateway.Identity.Users.Domains;

namespace Gateway.Cluster.Domain;

/// <summary>Where to join, and as what.</summary>
/// <param name="Domain">The DNS name of the domain.</param>
/// <param name="Name">The host name that clients use. By default that of the last join, or nasgate.</param>
/// <param name="Servers">The controllers to use instead of those in DNS.</param>
/// <param name="Ou">Where to create the account: a distinguished name, or a path such as Servers/Storage.</param>
/// <param name="Replace">Takes over an existing computer account, which locks out any machine that uses it.</param>
internal sealed record JoinTarget(
    string Domain, string? Name = null, IReadOnlyList<string>? Servers = null, string? Ou = null, bool Replace = false);

/// <summary>Creates the cluster's computer account. Any thread.</summary>
internal sealed class DomainJoin(KnownDomain known, Controllers controllers, Keyring keyring, DomainAdmission admission)
{
    /// <summary>Not the name of a machine: the cluster outlives it, and the machine may join the domain itself.</summary>
    public const string UsualName = "nasgate";

    /// <summary>Checks all that needs no password, and changes nothing.</summary>
    public async Task<List<DomainCheck>> CheckAsync(JoinTarget target, CancellationToken cancellation)
    {
        var domain = Plan(target, await known.ReadAsync(cancellation));
        List<DomainCheck> checks = [DomainCheck.OfLibrary(), await admission.CheckFormatsAsync(domain, cancellation)];
        if (checks[0].Result == CheckResult.Problem) return checks;

        try
        {
            var controller = await controllers.UseAsync(domain, (found, _) => Task.FromResult(found), cancellation);
            checks.AddRange(DomainCheck.Of(controller), DomainCheck.OfClock(controller.Skew));
            checks.Add(await DomainCheck.OfNameAsync(domain.Names[0], cancellation));
            if (controller.DomainSid is { } sid) checks.Add(await admission.CheckIdsAsync($"{sid}", cancellation));
        }
        catch (DomainUnavailableException error)
        {
            var advice = $"check the full DNS name of the domain; {DomainCheck.ReachAdvice}; --server names one";
            checks.Add(DomainCheck.Problem(DomainCheck.ControllerTopic, error.Message, advice));
        }

        return checks;
    }

    /// <param name="announced">The name that Explorer and Finder show, which becomes an alias. Null if there is none.</param>
    public async Task JoinAsync(JoinTarget target, string user, string password, string? announced, CancellationToken cancellation)
    {
        DomainCheck.Require(await CheckAsync(target, cancellation));
        var planned = Plan(target, await known.ReadAsync(cancellation));
        var keys = await keyring.CreateAsync(planned, 0);

        // A caller who goes away must not leave an account whose password nobody has.
        var (joined, version) = await controllers.UseAsync(planned, CreateAsync, CancellationToken.None);
        await admission.WriteAsync(joined, keyring.Renumber(keys, version));

        async Task<(DomainRecord Domain, uint Version)> CreateAsync(Controller controller, CancellationToken limit)
        {
            using var ldap = await DomainSession.OpenAsync(controller, planned, user, password, limit);
            var domain = await DomainSession.DescribeAsync(ldap, controller.Root, planned, limit);
            await admission.RequireAsync(domain, limit);
            var computer = new ComputerEntry(ldap, controller.Root, domain, limit);
            await computer.CreateAsync(keyring.PasswordOf(keys), string.IsNullOrWhiteSpace(target.Ou) ? null : target.Ou, target.Replace);
            return (await TryAddNameAsync(computer, domain, announced), await computer.ReadKeyVersionAsync());
        }
    }

    private static async Task<DomainRecord> TryAddNameAsync(ComputerEntry computer, DomainRecord domain, string? name)
    {
        if (name is null || domain.Names.Contains(name) || domain.Names.Count >= DomainNames.NamesMax) return domain;

        try
        {
            await computer.SetNamesAsync([.. domain.Names, name]);
            return domain with { Names = [.. domain.Names, name] };
        }
        catch (Exception error) when (error is OperationException || (error is LdapException && !Controllers.IsOutage(error)))
        {
            // Another computer has the name, or the user may not add it. The report of the join warns of that.
            return domain;
        }
    }

    // Joining the same domain again keeps the names and the servers.
    private static DomainRecord Plan(JoinTarget target, DomainSnapshot? before)
    {
        var realm = DomainNames.ParseRealm(target.Domain);
        var same = before?.Record.Realm == realm ? before.Record : null;
        var name = DomainNames.ParseName(target.Name ?? same?.Names[0] ?? UsualName, realm);
        var domain = new DomainRecord
        {
            Realm = realm,
            Sid = DomainRecord.UnknownSid,
            Names = same?.Names[0] == name ? same.Names : [name],
            Account = DomainNames.ComputerOf(name),
            Servers = DomainNames.ParseServers(target.Servers is { Count: > 0 } ? target.Servers : same?.Servers),
        };
        DomainAdmission.RequireNoOther(before, domain);
        return before?.Keytab is null || target.Replace
            ? domain
            : throw OperationException.Conflict($"the cluster is already in {realm}", "see nasgate domain status; --replace joins again");
    }
}
