using System.Net;
using System.Net.Sockets;

namespace Gateway.Lab.Life.Clients;

internal static class ClientSocket
{
    /// <summary>After this time without a reply, a client connects again and repeats its request.</summary>
    public static readonly TimeSpan ReplyMax = TimeSpan.FromSeconds(5);

    private const int ConnectMillisecondsMax = 1000;

    /// <exception cref="SocketException">Nobody answers.</exception>
    public static Socket Connect(LabNetwork network, IPEndPoint server)
    {
        var socket = network.Enter(() => new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
        try
        {
            // Otherwise the kernel would deliver an abandoned request later, after the changes that followed it.
            socket.LingerState = new LingerOption(enable: true, seconds: 0);
            socket.SendTimeout = ConnectMillisecondsMax;
            socket.Connect(server);
            return socket;
        }
        catch (SocketException)
        {
            socket.Dispose();
            throw;
        }
    }
}
