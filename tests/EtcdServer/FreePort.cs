using System.Net;
using System.Net.Sockets;

namespace Gateway.EtcdServer;

/// <summary>
/// Finds ports for servers under test. They are below those that the kernel gives to outgoing connections: one of these could be taken
/// between the end of a server and its next start.
/// </summary>
public static class FreePort
{
    private const int First = 13_000;
    private const int Count = 19_000;

    /// <summary>Processes that run at the same time begin at different places, and never find the same port twice in a row.</summary>
    private static int _next = Environment.ProcessId * 101;

    /// <summary>A port of the loopback device that nobody listens on. Another process may take it before it is used.</summary>
    public static int Find()
    {
        while (true)
        {
            var port = First + (int)((uint)Interlocked.Increment(ref _next) % Count);
            try
            {
                // It does not listen: a child process that is just starting could keep the socket open for a moment.
                using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
                socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
                return port;
            }
            catch (SocketException)
            {
                // Somebody listens there.
            }
        }
    }
}
