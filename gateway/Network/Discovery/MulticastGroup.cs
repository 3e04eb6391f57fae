using System.Net;
using System.Net.Sockets;

namespace Gateway.Network.Discovery;

/// <summary>Where the hosts of a link meet for one protocol.</summary>
/// <param name="Hops">The TTL of packets to the group.</param>
internal sealed record MulticastGroup(string Protocol, IPAddress IPv4, IPAddress IPv6, int Port, int Hops)
{
    // SOL_IP and IP_MULTICAST_ALL of ip(7).
    private const int IPLevel = 0;
    private const int MulticastAll = 49;

    /// <summary>No router forwards these groups. Old clients accept only the TTL 255 (RFC 6762 §11).</summary>
    public static MulticastGroup Mdns { get; } =
        new("multicast DNS", IPAddress.Parse("224.0.0.251"), IPAddress.Parse("ff02::fb"), MdnsAnswers.Port, 255);

    public static MulticastGroup WsDiscovery { get; } =
        new("WS-Discovery", IPAddress.Parse("239.255.255.250"), IPAddress.Parse("ff02::c"), WsdResponder.Port, 1);

    public IPEndPoint On(Link link) =>
        new(link.Family == AddressFamily.InterNetwork ? IPv4 : new IPAddress(IPv6.GetAddressBytes(), link.Index), Port);

    /// <summary>
    /// Opens a socket that gets only what is sent to the group on this link. It shares the port with Avahi or wsdd, and takes none of
    /// the packets for this machine's own addresses from them.
    /// </summary>
    /// <exception cref="SocketException">Another program does not share the port, or the device is gone.</exception>
    public Socket Join(Link link)
    {
        var socket = new Socket(link.Family, SocketType.Dgram, ProtocolType.Udp) { Blocking = false };
        try
        {
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
            if (link.Family == AddressFamily.InterNetwork) JoinIPv4(socket, link.Index);
            else JoinIPv6(socket, link.Index);
            socket.Ttl = (short)Hops;
            socket.Bind(On(link));
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private void JoinIPv4(Socket socket, int device)
    {
        // Otherwise it also gets the packets of all other devices on which any program has joined the group.
        socket.SetRawSocketOption(IPLevel, MulticastAll, BitConverter.GetBytes(0));
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.DontRoute, true);
        socket.SetSocketOption(SocketOptionLevel.IP, SocketOptionName.AddMembership, new MulticastOption(IPv4, device));
        socket.SetSocketOption(SocketOptionLevel.IP, SocketOptionName.MulticastInterface, IPAddress.HostToNetworkOrder(device));
        socket.SetSocketOption(SocketOptionLevel.IP, SocketOptionName.MulticastTimeToLive, Hops);
    }

    // The scope of the address that it binds ties the socket to the device.
    private void JoinIPv6(Socket socket, int device)
    {
        socket.SetSocketOption(SocketOptionLevel.IPv6, SocketOptionName.AddMembership, new IPv6MulticastOption(IPv6, device));
        socket.SetSocketOption(SocketOptionLevel.IPv6, SocketOptionName.MulticastTimeToLive, Hops);
    }
}
