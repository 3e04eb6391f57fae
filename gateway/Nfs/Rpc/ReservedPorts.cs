using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;

namespace Gateway.Nfs.Rpc;

/// <summary>Gives an outgoing connection a port below 1024, if the process may use one.</summary>
internal static class ReservedPorts
{
    private const int PortMax = 1023;
    private const int PortMin = 600;

    public static void Bind(Socket socket)
    {
        var any = socket.AddressFamily == AddressFamily.InterNetworkV6 ? IPAddress.IPv6Any : IPAddress.Any;
        var first = RandomNumberGenerator.GetInt32(PortMin, PortMax + 1);
        for (var i = 0; i <= PortMax - PortMin; i++)
        {
            var port = PortMin + ((first - PortMin + i) % (PortMax - PortMin + 1));
            try
            {
                socket.Bind(new IPEndPoint(any, port));
                return;
            }
            catch (SocketException busy) when (busy.SocketErrorCode == SocketError.AddressAlreadyInUse)
            {
                // The next one may be free.
            }
            catch (SocketException refused) when (refused.SocketErrorCode == SocketError.AccessDenied)
            {
                // Without the privilege, any port is used.
                return;
            }
        }
    }
}
