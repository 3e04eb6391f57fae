using System.Net;
using Gateway.Identity.Kerberos;
using Gateway.Identity.Users;
using Gateway.Identity.Users.Domains;

namespace Gateway.Cluster.Domain;

/// <summary>Checks the password of a user of the domain, for the console. Any thread.</summary>
internal sealed class PasswordTickets(Controllers controllers, TicketAcceptor acceptor)
{
    /// <summary>Anybody can begin a logon. They must leave threads for lookups and rotations.</summary>
    private const int LogonsMax = 16;

    private int _logons;

    /// <inheritdoc cref="IDomainAccounts.LogOnAsync"/>
    public async Task<AuthenticatedUser?> LogOnAsync(
        DomainRecord domain, string name, string password, IPAddress client, CancellationToken cancellation)
    {
        // The library would end the password at a zero.
        if (password.Length == 0 || password.Contains('\0', StringComparison.Ordinal)) return null;
        if (DomainNames.AccountOf(name, domain) is not { Length: > 0 } account) return null;

        try
        {
            if (Interlocked.Increment(ref _logons) > LogonsMax) throw new DomainUnavailableException("too many logons are waiting");

            var logon = await acceptor.AcceptAsync(await controllers.UseAsync(domain, GetTokenAsync, cancellation), client, cancellation);
            logon.Context?.Dispose();
            return logon.User;
        }
        catch (KerberosException error)
        {
            return error.IsSkew ? throw new DomainUnavailableException("the clock differs from the domain controller's", error) : null;
        }
        finally
        {
            Interlocked.Decrement(ref _logons);
        }

        async Task<byte[]> GetTokenAsync(Controller controller, CancellationToken limit)
        {
            using var tickets = controller.OpenTickets(limit);
            await tickets.LogOnAsync(account, password);
            return await tickets.FindTokenAsync($"cifs/{domain.Names[0]}") ?? await tickets.FindTokenAsync($"nfs/{domain.Names[0]}")
                ?? throw new IOException($"it does not know {domain.Names[0]}");
        }
    }
}
