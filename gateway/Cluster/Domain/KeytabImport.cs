using Gateway.Identity.Kerberos;
using Gateway.Identity.Users.Domains;
using Gateway.Protocol.Kerberos;

namespace Gateway.Cluster.Domain;

/// <summary>Takes the keys of an account that somebody else has made. Any thread.</summary>
internal sealed class KeytabImport(KnownDomain known, Controllers controllers, Keyring keyring, DomainAdmission admission)
{
    /// <param name="isPlain">The administrator says that the realm is no Active Directory.</param>
    public async Task ImportAsync(KeytabFile file, IReadOnlyList<string> servers, bool isPlain, CancellationToken cancellation)
    {
        DomainCheck.Require(DomainCheck.OfLibrary());
        var (before, keys) = (await known.ReadAsync(cancellation), keyring.Seal(file.Keys));
        var same = before is { Keytab: not null } ? before.Record : null;
        var domain = new DomainRecord
        {
            Realm = file.Realm,
            Sid = DomainRecord.UnknownSid,
            Names = file.Names,
            Servers = servers.Count > 0 || same is null ? servers : same.Servers,
            Keys = new DomainKeys(keys),
        };
        DomainAdmission.RequireNoOther(before, domain);
        domain = isPlain || (same is null ? await IsPlainInDnsAsync(domain, cancellation) : same.Sid is null)
            ? domain with { Sid = null }
            : await DescribeAsync(domain, cancellation);
        await admission.RequireAsync(domain, cancellation);

        // An outdated file must not retire the keys that work.
        DomainCheck.Require(await new KeyTest(controllers, keyring).RunAsync(domain, Keytab.Write(file.Keys), cancellation));
        await admission.WriteAsync(domain, keys);
    }

    // Silence proves nothing. If Active Directory were taken for a plain realm, its user admin would be the cluster's.
    private static async Task<bool> IsPlainInDnsAsync(DomainRecord domain, CancellationToken cancellation)
    {
        try
        {
            return domain.Servers.Count == 0 && await DomainDns.FindServersAsync(DomainDns.Controllers, domain.Realm, cancellation) is []
                && await DomainDns.FindServersAsync(DomainDns.Kdcs, domain.Realm, cancellation) is not [];
        }
        catch (DomainUnavailableException error)
        {
            throw Unreachable(error);
        }
    }

    private static OperationException Unreachable(DomainUnavailableException error) =>
        OperationException.Conflict(error.Message, "for an MIT or FreeIPA realm, add --plain; for Active Directory, --server names one");

    private async Task<DomainRecord> DescribeAsync(DomainRecord domain, CancellationToken cancellation)
    {
        try
        {
            return await controllers.UseAsync(domain, AskAsync, cancellation);
        }
        catch (DomainUnavailableException error)
        {
            throw Unreachable(error);
        }
        catch (KerberosException error)
        {
            throw OperationException.Conflict(
                $"the keytab cannot log on to {domain.Realm}: {error.Message}",
                "export it again, with the keys of the account's own name, such as FILES$");
        }

        async Task<DomainRecord> AskAsync(Controller controller, CancellationToken limit)
        {
            DomainCheck.Require(DomainCheck.OfClock(controller.Skew));
            using var tickets = controller.OpenTickets(limit);
            var account = await keyring.LogOnAsync(tickets, domain);
            using var ldap = await controller.BindAsync(tickets, limit);
            return await DomainSession.DescribeAsync(ldap, controller.Root, domain with { Account = account }, limit);
        }
    }
}
