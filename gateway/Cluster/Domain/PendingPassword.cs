using Gateway.Identity.Kerberos;
using Gateway.Identity.Users.Domains;

namespace Gateway.Cluster.Domain;

/// <summary>The step of a rotation that changes Active Directory. It can be repeated, also by another gateway.</summary>
internal sealed class PendingPassword(Controllers controllers, Keyring keyring)
{
    /// <summary>Makes sure that the pending keys log on, and returns their version.</summary>
    public Task<uint> ApplyAsync(DomainRecord domain, CancellationToken cancellation) =>
        controllers.UseAsync(domain, (controller, limit) => ApplyAsync(controller, domain, limit), cancellation);

    private async Task<uint> ApplyAsync(Controller controller, DomainRecord domain, CancellationToken limit)
    {
        var (current, pending) = (domain.Keys!.Current, domain.Keys.Pending!);
        using var tickets = controller.OpenTickets(limit);
        await keyring.LogOnAsync(tickets, domain);
        using var ldap = await controller.BindAsync(tickets, limit);
        var computer = new ComputerEntry(ldap, controller.Root, domain, limit);
        LdapException? refusal = null;
        try
        {
            await computer.ChangePasswordAsync(keyring.PasswordOf(current), keyring.PasswordOf(pending));
        }
        catch (LdapException error)
        {
            // An earlier attempt may have changed it. The logon tells.
            refusal = error;
        }

        try
        {
            await tickets.LogOnAsync(keyring.Open(pending));
        }
        catch (KerberosException) when (refusal is not null)
        {
            throw refusal;
        }

        return await computer.ReadKeyVersionAsync();
    }
}
