using System.Globalization;
using Gateway.FileSystem.Security;
using Gateway.Identity.Kerberos;
using Gateway.Identity.Users;
using Gateway.Identity.Users.Domains;
using Gateway.Protocol.Ldap;

namespace Gateway.Cluster.Domain;

/// <summary>The steps that joins, imports and aliases share.</summary>
internal static class DomainSession
{
    /// <exception cref="OperationException">The controller refuses the user.</exception>
    public static async Task<LdapConnection> OpenAsync(
        Controller controller, DomainRecord domain, string user, string password, CancellationToken cancellation)
    {
        var account = DomainNames.AccountOf(user.Trim(), domain);
        if (string.IsNullOrEmpty(account) || password.Length == 0)
            throw OperationException.Invalid($"the name and the password of a user of {domain.Realm} are needed");

        using var tickets = controller.OpenTickets(cancellation);
        try
        {
            await tickets.LogOnAsync(account, password);
        }
        catch (KerberosException error) when (!Controllers.IsOutage(error))
        {
            throw OperationException.Invalid($"{controller.Name} refuses {UserName.ForLog(account)}: " + error.Error switch
            {
                KerberosException.UnknownClient or KerberosException.WrongKey or KerberosException.BadIntegrity => "wrong name or password",
                KerberosException.Revoked => "the account is disabled or locked",
                KerberosException.NoCommonKeyType => "the account has no AES key; change its password once",
                _ => error.Message,
            });
        }

        return await controller.BindAsync(tickets, cancellation);
    }

    /// <summary>Adds the SID and the short name.</summary>
    public static async Task<DomainRecord> DescribeAsync(LdapConnection ldap, string root, DomainRecord domain, CancellationToken limit)
    {
        var configuration = (await ReadAsync("", null, "configurationNamingContext")).Text("configurationNamingContext");
        var reference = await ReadAsync($"CN=Partitions,{configuration}", LdapFilter.Equal("nCName", root), "nETBIOSName");
        return Sid.TryParse((await ReadAsync(root, null, "objectSid")).Values["objectSid"].First(), out var sid, out _)
            && sid is { Authority: 5, SubAuthorities: [21, _, _, _] }
                ? domain with { Sid = $"{sid}", ShortName = reference.Text("nETBIOSName") }
                : throw new IOException("its SID is not that of a domain");

        async Task<LdapEntry> ReadAsync(string entry, LdapFilter? filter, string attribute) =>
            (await ldap.SearchAsync(new(entry, filter, attribute), limit)).Find(one => one.Text(attribute).Length > 0)
            ?? throw new IOException($"it does not tell its {attribute}");
    }

    /// <summary>The RIDs that the domain has left. Null if it does not tell.</summary>
    public static async Task<long?> ReadRidPoolAsync(LdapConnection ldap, string root, CancellationToken limit)
    {
        const string Pool = "rIDAvailablePool";
        var managers = await ldap.SearchAsync(new(root, LdapFilter.Equal("objectClass", "rIDManager"), Pool), limit);
        return managers is [var one] && long.TryParse(one.Text(Pool), CultureInfo.InvariantCulture, out var pool) ? pool : null;
    }
}
