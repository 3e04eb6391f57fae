using System.Net;
using System.Net.NetworkInformation;
using Gateway.Network.Sockets;

namespace Gateway.Network.Addresses;

/// <summary>The network of this host, in the network namespace of the process.</summary>
internal sealed class LinuxNetwork : IHostNetwork
{
    private readonly Lazy<string?> _lack = new(NetworkPrivileges.FindLack);

    public string? Lack => _lack.Value;

    public IReadOnlyList<HostAddress> ListAddresses() => HostAddresses.List();

    public bool HasLink(string device) => !RouteLink.Find(device).LacksLink;

    public string? FindCloud(string device) => CloudSigns.Find("/sys", device, RouteLink.Find(device).HardwareAddress);

    // On a thread of its own, because the probe blocks.
    public Task<byte[]?> ProbeAsync(IPAddress address, string device) => Task.Factory.StartNew(
        () => NeighbourProbe.Ask(address, RouteLink.Find(device), TimeProvider.System),
        CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <summary>Returns the TCP ports at which the file protocols are served now.</summary>
    public Func<IEnumerable<int>> Ports { private get; init; } = () => [];

    public void Put(ServiceAddress address, TimeSpan lifetime) =>
        RouteLink.Put(address, RouteLink.Find(address.Device), (uint)lifetime.TotalSeconds);

    public void Remove(ServiceAddress address) => RouteLink.Remove(address, RouteLink.Find(address.Device));

    public void Announce(ServiceAddress address) => NeighbourAnnouncement.Send(address.Address, RouteLink.Find(address.Device));

    public void DiscardClosedConnections(IPAddress address) => ClosedConnections.Discard(address);

    public void SuppressRefusals(IPAddress address) => RefusalFilter.Put(address, Ports());

    public void AllowRefusals(IPAddress address) => RefusalFilter.Remove(address);

    public void Tickle(IReadOnlyCollection<ClientConnection> connections) => TickleAck.Send(connections);

    public IReadOnlyList<ClientConnection> ConnectionsTo(IPAddress address)
    {
        try
        {
            return [.. IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpConnections()
                .Where(connection => connection.State == TcpState.Established)
                .Select(connection => new ClientConnection(connection.LocalEndPoint.Unmapped, connection.RemoteEndPoint.Unmapped))
                .Where(connection => connection.Service.Address.Equals(address))];
        }
        catch (NetworkInformationException error)
        {
            throw new IOException($"cannot list the TCP connections: {error.Message}", error);
        }
    }
}
