using System.Buffers.Text;
using Gateway.Identity.Users;
using Gateway.Protocol.Kerberos;

namespace Gateway.Cluster.Domain;

/// <summary>What the cluster uses of an administrator's keytab.</summary>
/// <param name="Names">The host names that clients use.</param>
internal sealed record KeytabFile(string Realm, IReadOnlyList<string> Names, IReadOnlyList<KeytabEntry> Keys)
{
    /// <param name="names">Empty for those of the file's services.</param>
    /// <exception cref="OperationException">The file is of no use.</exception>
    public static KeytabFile Parse(byte[] file, IReadOnlyList<string> names)
    {
        var keys = ReadAesKeys(file);
        var realms = keys.Select(key => key.Realm).Distinct().ToList();
        if (realms is not [var realm] || !DomainNames.IsHost(realm))
            throw OperationException.Invalid($"the keytab must be for one realm, not for {UserName.ForLog(string.Join(", ", realms))}");

        List<string> hosts = [.. (names.Count > 0 ? names : HostsOf(keys)).Select(name => DomainNames.ParseName(name, realm)).Distinct()];
        if (hosts.Count == 0) throw OperationException.Invalid("the keytab has no key for cifs/HOST or nfs/HOST: give HOST with --name");
        if (hosts.Count > DomainNames.NamesMax) throw OperationException.LimitExceeded(DomainNames.NamesMax, "names");

        keys = Select(keys, hosts);
        if (keys.Count == 0) throw OperationException.Invalid($"the keytab has no key for {hosts[0]}");

        return Keytab.Write(keys).Length <= Keyring.SetBytesMax
            ? new KeytabFile(realm, hosts, keys)
            : throw OperationException.Invalid("the keytab has too many keys: export those of the cluster alone");
    }

    private static List<KeytabEntry> ReadAesKeys(byte[] file)
    {
        if (!Keytab.TryParse(file, out var all))
        {
            throw OperationException.Invalid(file.Length > 0 && Base64.IsValid(file)
                ? "the file is text, not a keytab: if it is Base64, decode it first"
                : "the file is not a keytab, or is damaged: copy it in binary mode");
        }

        // The types with 128 bits have odd numbers.
        List<KeytabEntry> keys = [.. all.Where(key => KeytabEntry.IsAes(key.Type) && key.Key.Length == (key.Type % 2 == 1 ? 16 : 32))];
        return keys.Count > 0
            ? keys
            : throw OperationException.Invalid("the keytab has no AES key: enable AES for the account, and export its keys again");
    }

    private static string? HostOf(KeytabEntry key) =>
        key.Name.ToLowerInvariant().Split('/') is ["cifs" or "nfs" or "host", var host] && host.Contains('.', StringComparison.Ordinal)
            ? host
            : null;

    private static IEnumerable<string> HostsOf(List<KeytabEntry> keys)
    {
        var own = keys.FindAll(key => DomainNames.Services.Contains(key.Name.Split('/')[0], StringComparer.OrdinalIgnoreCase));
        return (own.Count > 0 ? own : keys).Select(HostOf).OfType<string>();
    }

    // Whoever has a key can forge tickets with it. So those of other services are left out, and all but the last two versions.
    private static List<KeytabEntry> Select(List<KeytabEntry> keys, List<string> hosts)
    {
        var services = keys.FindAll(key => DomainNames.PrincipalsOf(hosts).Contains(key.Name, StringComparer.OrdinalIgnoreCase));
        var accounts = keys.FindAll(key => !key.Name.Contains('/', StringComparison.Ordinal));
        if (services.Count > 0) accounts.RemoveAll(key => !services.Exists(service => service.Key.Span.SequenceEqual(key.Key.Span)));
        if (accounts.DistinctBy(key => key.Name.ToUpperInvariant()).Count() > 1)
            throw OperationException.Invalid("the keytab has keys of several accounts: export those of the cluster alone");

        return [.. accounts.Concat(services).GroupBy(key => key.Name)
            .SelectMany(named => named.GroupBy(key => key.Version).OrderByDescending(version => version.Key).Take(2))
            .SelectMany(version => version)];
    }
}
