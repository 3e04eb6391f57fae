using System.Net;
using System.Net.Sockets;
using Gateway.Network.Sockets;
using Gateway.Settings;

namespace Gateway.Cluster.Machines.Joining;

/// <summary>Finds the two ends of a join from what the user has typed. Failures are <see cref="OperationException"/>s.</summary>
internal static class JoinAddresses
{
    /// <summary>The join port of a host, which may be given with a port.</summary>
    public static async Task<IPEndPoint> ResolveAsync(string host, CancellationToken stop)
    {
        if (!HostPort.TryParse(host, MachinePorts.UsualFirst, out var place))
            throw OperationException.Invalid("HOST is not a valid address or name: use the line that nasgate invite prints");
        try
        {
            var found = await Dns.GetHostAddressesAsync(place.Host, stop);
            return new IPEndPoint(found.OrderBy(address => address.AddressFamily != AddressFamily.InterNetwork).First(), place.Port);
        }
        catch (Exception error) when (error is SocketException or ArgumentException or InvalidOperationException)
        {
            throw OperationException.Invalid($"cannot find the host {place.Host}: use the address that nasgate invite prints");
        }
    }

    /// <param name="text">The address that the user has given; null for the one from which the kernel would connect to the server.</param>
    public static IPAddress ChooseOwn(string? text, IPEndPoint server) =>
        text is null ? FindSource(server)
        : SettingParsers.Address(text, out var given) && given.AddressFamily == server.AddressFamily ? given
        : throw OperationException.Invalid($"--address: '{text}' is not an IP address of the same kind as {server.Address}");

    private static IPAddress FindSource(IPEndPoint server)
    {
        try
        {
            // Connecting a UDP socket only chooses the route.
            using var socket = new Socket(server.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            socket.Connect(server);
            return ((IPEndPoint)socket.LocalEndPoint!).Address;
        }
        catch (SocketException error)
        {
            throw new OperationException(ErrorCode.Unavailable, $"cannot reach {server.Address} ({error.Message}): check the address");
        }
    }
}
