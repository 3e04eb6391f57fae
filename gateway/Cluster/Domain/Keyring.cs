using System.Security.Cryptography;
using System.Text;
using Gateway.Identity.Kerberos;
using Gateway.Identity.Users;
using Gateway.Identity.Users.Domains;
using Gateway.Protocol.Kerberos;

namespace Gateway.Cluster.Domain;

/// <summary>Makes, seals and opens the keys in the record of the domain. Any thread.</summary>
internal sealed class Keyring(UserSecrets secrets, TimeProvider time)
{
    public const int RetiredMax = 8;

    /// <summary>So that all sets fit into one keytab.</summary>
    public const int SetBytesMax = Keytab.BytesMax / (RetiredMax + 2);

    private const int PrincipalsMax = 4;

    /// <summary>Makes a password for the computer account, and its keys.</summary>
    public Task<KeySet> CreateAsync(DomainRecord domain, uint version) => TicketCache.Threads.RunAsync(() =>
    {
        // The beginning satisfies any rule about kinds of characters. The salt is that of a computer (MS-KILE 3.1.1.2).
        var password = "Aa1-" + Convert.ToBase64String(RandomNumberGenerator.GetBytes(48));
        var salt = domain.Realm + $"host{domain.Account!.TrimEnd('$')}.{domain.Realm}".ToLowerInvariant();
        using var context = new Krb5Context();
        var keys = new[] { KeytabEntry.Aes256, KeytabEntry.Aes128 }
            .Select(type => new KeytabEntry(domain.Realm, domain.Account, version, type, context.DeriveKey(type, password, salt)));
        return Seal(keys) with { Password = secrets.SealForDomain(Encoding.UTF8.GetBytes(password)) };
    });

    public KeySet Seal(IEnumerable<KeytabEntry> keys) => new(secrets.SealForDomain(Keytab.Write(keys)), time.GetUtcNow());

    /// <summary>Empty if the set was sealed with another cluster's secret.</summary>
    public IReadOnlyList<KeytabEntry> Open(KeySet set) => Keytab.TryParse(secrets.OpenForDomain(set.Keytab), out var keys) ? keys : [];

    public string PasswordOf(KeySet set) => Encoding.UTF8.GetString(
        secrets.OpenForDomain(set.Password) ?? throw OperationException.Conflict("the password of the computer account does not open"));

    /// <summary>Windows and Samba count the versions differently, so the controller is asked for the number.</summary>
    public KeySet Renumber(KeySet set, uint version) =>
        Seal(Open(set).Select(key => key with { Version = version })) with { Password = set.Password };

    public DomainRecord With(DomainRecord domain, DomainKeys keys) =>
        domain with { Keys = keys, Keytab = Seal(keys.ListSets().SelectMany(Open)).Keytab };

    /// <summary>Makes a set the current one, and retires the others.</summary>
    public DomainKeys Replace(DomainKeys? before, KeySet next)
    {
        var replaced = new[] { before?.Pending, before?.Current }.OfType<KeySet>().Select(set => new KeySet(set.Keytab, time.GetUtcNow()));
        var held = Keytab.Write(Open(next));
        var retired = replaced.Concat(before?.Retired ?? [])
            .Where(set => secrets.OpenForDomain(set.Keytab) is { } keytab && !keytab.AsSpan().SequenceEqual(held));
        return new DomainKeys(next) { Retired = [.. retired.Take(RetiredMax)] };
    }

    /// <summary>Logs on as the cluster. A controller may be a rotation ahead of the record, or behind it.</summary>
    /// <returns>The principal that has logged on.</returns>
    /// <exception cref="KerberosException">The refusal of the current keys.</exception>
    public async Task<string> LogOnAsync(TicketCache tickets, DomainRecord domain)
    {
        KerberosException? refusal = null;
        foreach (var keys in (domain.Keys?.ListSets() ?? []).Take(2).SelectMany(set => LogonKeysOf(set, domain.Account)))
        {
            try
            {
                await tickets.LogOnAsync(keys);
                return keys[0].Name;
            }
            catch (KerberosException error)
            {
                refusal ??= error;
            }
        }

        throw refusal ?? new KerberosException(KerberosException.WrongKey, "the cluster has no key to log on with");
    }

    // In Active Directory, the name of a service usually cannot log on.
    private IEnumerable<KeytabEntry[]> LogonKeysOf(KeySet set, string? account) => Open(set)
        .Where(key => account is null || key.Name == account)
        .GroupBy(key => key.Name).OrderBy(keys => keys.Key.Contains('/', StringComparison.Ordinal)).Take(PrincipalsMax)
        .Select(keys => keys.GroupBy(key => key.Version).MaxBy(version => version.Key)!.ToArray());
}
