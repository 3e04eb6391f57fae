using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using DnsClient;
using Gateway.Identity.Kerberos;
using Gateway.Identity.Users.Domains;

namespace Gateway.Cluster.Domain;

/// <summary>Asks the name servers of this machine. Any thread.</summary>
internal static class DomainDns
{
    public const string Controllers = "_ldap._tcp.dc._msdcs";
    public const string Kdcs = "_kerberos._tcp";

    // The asynchronous methods of Dns block a thread of the pool, for long if the name server is a controller that has stopped.
    private static readonly BlockingCalls Resolver = new(threadsMax: 64);

    /// <summary>Returns the targets of the SRV records, the preferred ones first. Empty if DNS says that there are none.</summary>
    /// <exception cref="DomainUnavailableException">No name server answers.</exception>
    public static async Task<IReadOnlyList<DnsEndPoint>> FindServersAsync(string service, string realm, CancellationToken cancellation)
    {
        var name = $"{service}.{realm.ToLowerInvariant()}";
        try
        {
            // Every device has those of resolv.conf. The library's own search finds none unless a device besides loopback is up.
            var servers = NetworkInterface.GetAllNetworkInterfaces().Take(1).SelectMany(d => d.GetIPProperties().DnsAddresses).ToArray();
            if (servers.Length == 0) throw new DomainUnavailableException("/etc/resolv.conf has no name server");

            var options = new LookupClientOptions(servers) { Timeout = TimeSpan.FromSeconds(2), Retries = 1, UseRandomNameServer = false };
            var response = await new LookupClient(options).QueryAsync(name, QueryType.SRV, cancellationToken: cancellation);
            return response.Header.ResponseCode is DnsHeaderResponseCode.NoError or DnsHeaderResponseCode.NotExistentDomain
                ? [.. from record in response.Answers.SrvRecords()
                      let host = record.Target.Value.TrimEnd('.')
                      where DomainNames.IsHost(host)
                      orderby record.Priority, record.Weight descending
                      select new DnsEndPoint(host, record.Port)]
                : throw new DomainUnavailableException($"the name server {response.NameServer} does not find {name}");
        }
        catch (Exception error) when (error is DnsResponseException or DnsResponseParseException or DnsXidMismatchException
            or NetworkInformationException or ArgumentException)
        {
            cancellation.ThrowIfCancellationRequested();
            throw new DomainUnavailableException($"no name server of /etc/resolv.conf answers for {name}", error);
        }
    }

    /// <summary>Empty if the name is not found.</summary>
    public static async Task<IPAddress[]> ResolveAsync(string host, CancellationToken cancellation) =>
        IPAddress.TryParse(host, out var address) ? [address] : await Resolver.RunAsync(() => Resolve(host)).WaitAsync(cancellation);

    private static IPAddress[] Resolve(string host)
    {
        try
        {
            return Dns.GetHostAddresses(host);
        }
        catch (SocketException)
        {
            return [];
        }
    }
}
