using System.Net;
using System.Net.NetworkInformation;
using Gateway.Sockets;

namespace Gateway.Addresses;

/// <summary>The network of this host, in the network namespace of the process.</summary>
internal sealed class LinuxNetwork : IHostNetwork
{
    public void Put(ServiceAddress address, TimeSpan lifetime) =>
        RouteLink.Put(address, RouteLink.Find(address.Device), (uint)lifetime.TotalSeconds);

    public void Remove(ServiceAddress address) => RouteLink.Remove(address, RouteLink.Find(address.Device));

    public void Announce(ServiceAddress address) => NeighbourAnnouncement.Send(address.Address, RouteLink.Find(address.Device));

    public void DiscardClosedConnections(IPAddress address) => ClosedConnections.Discard(address);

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
