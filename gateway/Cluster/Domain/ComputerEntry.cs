using System.Globalization;
using System.Text;
using Gateway.Identity.Users.Domains;
using Gateway.Protocol.Ldap;
using static Gateway.Protocol.Ldap.LdapChangeKind;

namespace Gateway.Cluster.Domain;

/// <summary>The cluster's computer account in Active Directory.</summary>
internal sealed class ComputerEntry(LdapConnection ldap, string root, DomainRecord domain, CancellationToken cancellation)
{
    private const string Principals = "servicePrincipalName";
    private const string AccountName = "sAMAccountName";
    private const string Control = "userAccountControl";
    private const string KeyVersion = "msDS-KeyVersionNumber";

    // MS-ADTS 2.2.16. Controllers have another type, or are read-only.
    private const uint Workstation = 0x1000;
    private const uint ReadOnlyController = 0x400_0000;

    /// <param name="unit">A distinguished name, or a path such as <c>Servers/Storage</c>. Null for the domain's default.</param>
    /// <param name="replaces">An existing account gets the new password, which locks its machine out.</param>
    public async Task CreateAsync(string password, string? unit, bool replaces)
    {
        var existing = await FindAsync();
        if (existing is not null) RequireReplaceable(existing, replaces);
        await RequireUnusedAsync(domain.Names);
        var principals = DomainNames.PrincipalsOf(domain.Names).Union(existing?.Texts(Principals) ?? [], StringComparer.OrdinalIgnoreCase);
        LdapChange[] values =
        [
            LdapChange.Of(Replace, Control, $"{Workstation}"), LdapChange.Of(Replace, "dNSHostName", domain.Names[0]),

            // AES-128 and AES-256 (MS-KILE 2.2.7). Otherwise tickets may use RC4.
            LdapChange.Of(Replace, "msDS-SupportedEncryptionTypes", "24"),
            LdapChange.Of(Replace, Principals, principals), Password(Replace, password),
        ];
        if (existing is not null) await ldap.ModifyAsync(existing.Name, values, cancellation);
        else await AddAsync(unit is null ? await FindDefaultContainerAsync() : ContainerOf(unit, root), values);
    }

    /// <summary>An account may do this itself (MS-ADTS 3.1.1.3.1.5.1).</summary>
    public async Task ChangePasswordAsync(string old, string next) =>
        await ldap.ModifyAsync((await GetAsync()).Name, [Password(Delete, old), Password(Add, next)], cancellation);

    public async Task<uint> ReadKeyVersionAsync() => NumberOf(await GetAsync(), KeyVersion);

    /// <summary>Changes the principals from those of the record's names to those of these. Others stay.</summary>
    public async Task SetNamesAsync(IReadOnlyList<string> names)
    {
        await RequireUnusedAsync(names);
        var (entry, wanted, comparer) = (await GetAsync(), DomainNames.PrincipalsOf(names).ToList(), StringComparer.OrdinalIgnoreCase);
        var gone = entry.Texts(Principals).Intersect(DomainNames.PrincipalsOf(domain.Names).Except(wanted), comparer);
        List<LdapChange> changes =
            [LdapChange.Of(Delete, Principals, gone), LdapChange.Of(Add, Principals, wanted.Except(entry.Texts(Principals), comparer))];

        // A deletion without values would delete all.
        changes.RemoveAll(change => change.Values.Count == 0);
        if (changes.Count > 0) await ldap.ModifyAsync(entry.Name, changes, cancellation);
    }

    public static string ContainerOf(string unit, string root)
    {
        if (unit.Contains('=', StringComparison.Ordinal))
            return unit.Contains("DC=", StringComparison.OrdinalIgnoreCase) ? unit : $"{unit},{root}";

        // RFC 4514 2.4
        var names = unit.Split(['/', '\\'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Select(name => string.Concat(name.Select(c => "\"#+,;<>".Contains(c, StringComparison.Ordinal) ? $@"\{c}" : $"{c}")));
        return string.Join(',', names.Reverse().Select(name => $"OU={name}").Append(root));
    }

    private static LdapChange Password(LdapChangeKind kind, string password) =>
        new(kind, "unicodePwd", [Encoding.Unicode.GetBytes($"\"{password}\"")]);

    private static uint NumberOf(LdapEntry entry, string attribute) =>
        uint.TryParse(entry.Text(attribute), CultureInfo.InvariantCulture, out var number) ? number : 0;

    private static void RequireReplaceable(LdapEntry existing, bool replaces)
    {
        if ((NumberOf(existing, Control) & (Workstation | ReadOnlyController)) != Workstation)
            throw OperationException.Conflict($"{existing.Name} is not an ordinary computer", "choose another name with --name");
        if (!replaces)
        {
            throw OperationException.AlreadyExists(
                "computer account", existing.Name,
                "choose another name with --name; or take the account over with --replace, which locks out any machine that uses it");
        }
    }

    private async Task AddAsync(string container, LdapChange[] values)
    {
        try
        {
            await ldap.AddAsync(
                $"CN={domain.Account!.TrimEnd('$')},{container}",
                [LdapChange.Of(Add, "objectClass", "computer"), LdapChange.Of(Add, AccountName, domain.Account), .. values], cancellation);
        }
        catch (LdapException error) when (error.Code is LdapCode.NoSuchObject or LdapCode.InvalidDnSyntax or LdapCode.Referral)
        {
            throw OperationException.NotFound("organizational unit", container);
        }
    }

    // redircmp changes it (MS-ADTS 6.1.1.4).
    private async Task<string> FindDefaultContainerAsync()
    {
        const string Computers = "B:32:AA312825768811D1ADED00C04FD8D5CD:";
        return (await ldap.SearchAsync(new(root, null, "wellKnownObjects"), cancellation)).SelectMany(one => one.Texts("wellKnownObjects"))
            .FirstOrDefault(text => text.StartsWith(Computers, StringComparison.OrdinalIgnoreCase))?[Computers.Length..]
            ?? $"CN=Computers,{root}";
    }

    private async Task RequireUnusedAsync(IReadOnlyList<string> names)
    {
        var filter = LdapFilter.Or(DomainNames.PrincipalsOf(names).Select(name => LdapFilter.Equal(Principals, name)));
        var holders = await ldap.SearchAsync(new(root, filter, AccountName), cancellation);
        if (holders.Find(one => !one.Text(AccountName).Equals(domain.Account, StringComparison.OrdinalIgnoreCase)) is { } other)
        {
            throw OperationException.Conflict(
                $"the name is already used by {other.Name}", "choose another name, or remove that account's service principal names");
        }
    }

    private async Task<LdapEntry?> FindAsync() => (await ldap.SearchAsync(
        new(root, LdapFilter.Equal(AccountName, domain.Account!), Control, Principals, KeyVersion), cancellation)).FirstOrDefault();

    private async Task<LdapEntry> GetAsync() => await FindAsync() ?? throw OperationException.NotFound("computer account", domain.Account!);
}
