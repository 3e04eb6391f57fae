using System.Net;
using System.Net.Sockets;
using Gateway.Identity.Kerberos;
using Gateway.Identity.Users.Domains;
using Gateway.Protocol.Ldap;

namespace Gateway.Cluster.Domain;

/// <summary>Finds a controller that answers, and goes on to the next one if it fails. Any thread.</summary>
internal sealed class Controllers(TimeProvider time)
{
    private const int AttemptsMax = 3;

    private static readonly TimeSpan FindMax = TimeSpan.FromSeconds(12);
    private static readonly TimeSpan AnswerMax = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan WorkMax = TimeSpan.FromSeconds(15);

    // Staying with one controller hides the delay of replication, and needs no DNS.
    private volatile Choice? _last;

    /// <summary>Whether another controller might do better.</summary>
    public static bool IsOutage(Exception error) =>
        error is IOException or SocketException or OperationCanceledException or GssException
            or LdapException { Code: LdapCode.Busy or LdapCode.Unavailable or LdapCode.InvalidCredentials }
            or KerberosException { Error: KerberosException.Unavailable or KerberosException.UnknownServer };

    /// <param name="work">Gets a token with its time limit. After an outage, it is called again with another controller.</param>
    /// <exception cref="DomainUnavailableException">No controller answers, or the library is missing.</exception>
    public async Task<T> UseAsync<T>(DomainRecord domain, Func<Controller, CancellationToken, Task<T>> work, CancellationToken cancellation)
    {
        if (!GssApi.IsInstalled) throw new DomainUnavailableException(GssApi.Missing);

        var (place, failures) = ($"{domain.Realm} {domain.Sid is null} {string.Join(' ', domain.Servers)}", new List<string>());
        var tried = new HashSet<IPAddress>();
        if (_last is { } last && last.Place == place
            && await TryAsync(last.Controller.Name, ProbeAsync(domain, last.Controller, cancellation)) is (true, var result))
        {
            return result!;
        }

        _last = null;
        var probes = (await ListAsync(domain, cancellation)).Take(DomainNames.ServersMax)
            .ToDictionary(server => LimitAsync(FindMax, limit => FindAsync(domain, server, limit), cancellation), server => server.Host);
        await foreach (var probe in Task.WhenEach(probes.Keys))
        {
            if (tried.Count == AttemptsMax) break;
            if (await TryAsync(probes[probe], probe) is (true, var value)) return value!;
        }

        throw new DomainUnavailableException(
            $"no controller of {domain.Realm} answers ({string.Join("; ", failures.Distinct().Take(AttemptsMax))})");

        async Task<(bool IsDone, T? Result)> TryAsync(string name, Task<Controller> probe)
        {
            try
            {
                var controller = await probe;
                if (!tried.Add(controller.Address)) return default;

                _last = new Choice(place, controller);
                return (true, await LimitAsync(WorkMax, limit => work(controller, limit), cancellation));
            }
            catch (Exception error) when (IsOutage(error) || probe.IsFaulted)
            {
                cancellation.ThrowIfCancellationRequested();
                failures.Add($"{name}: {(error is OperationCanceledException ? "timed out" : error.Message)}");
                return default;
            }
        }
    }

    /// <summary>Cancels the work after a time.</summary>
    public async Task<T> LimitAsync<T>(TimeSpan limit, Func<CancellationToken, Task<T>> work, CancellationToken cancellation)
    {
        using var timer = new CancellationTokenSource(limit, time);
        using var both = CancellationTokenSource.CreateLinkedTokenSource(timer.Token, cancellation);
        return await work(both.Token);
    }

    private static async Task<IEnumerable<DnsEndPoint>> ListAsync(DomainRecord domain, CancellationToken cancellation)
    {
        if (domain.Servers.Count > 0) return domain.Servers.Select(server => new DnsEndPoint(server, Controller.UsualKdcPort));

        var service = domain.Sid is null ? DomainDns.Kdcs : DomainDns.Controllers;
        return await DomainDns.FindServersAsync(service, domain.Realm, cancellation) is { Count: > 0 } servers
            ? servers.Select(server => domain.Sid is null ? server : new DnsEndPoint(server.Host, Controller.UsualKdcPort))
            : throw new DomainUnavailableException($"DNS has no SRV record {service}.{domain.Realm.ToLowerInvariant()}");
    }

    private async Task<Controller> FindAsync(DomainRecord domain, DnsEndPoint server, CancellationToken cancellation)
    {
        var addresses = await DomainDns.ResolveAsync(server.Host, cancellation);
        foreach (var address in addresses)
        {
            try
            {
                return await ProbeAsync(domain, new Controller(domain.Realm, server.Host, address, server.Port), cancellation);
            }
            catch (Exception error) when (IsOutage(error) && !ReferenceEquals(address, addresses[^1]))
            {
                // Controllers register all of their addresses, also those of networks that are not routed.
            }
        }

        throw new IOException("its address is not found");
    }

    private Task<Controller> ProbeAsync(DomainRecord domain, Controller controller, CancellationToken cancellation) => LimitAsync(
        AnswerMax,
        async limit =>
        {
            if (domain.Sid is not null) return await controller.DescribeAsync(time, limit);

            await using var stream = await Frames.ConnectAsync(controller.Address, controller.KdcPort, limit);
            return controller;
        },
        cancellation);

    private sealed record Choice(string Place, Controller Controller);
}
