using System.Net;
using System.Net.Sockets;

namespace Gateway.Bench;

/// <summary>
/// The least that a server with three copies does for the load. It has no file system, checks nothing and remembers no names. So its rates
/// are what the client, the kernel and the disk allow.
/// </summary>
/// <remarks>It serves one connection at a time, on a thread of its own, until the process ends.</remarks>
internal static class BareServer
{
    public const string Name = "bare";

    /// <param name="directory">On the disk to measure.</param>
    public static Target Start(string directory)
    {
        var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        new Thread(() => Serve(listener, directory)) { IsBackground = true }.Start();
        var address = (IPEndPoint)listener.LocalEndpoint;
        return new Target(Name, address, address.Port, "/");
    }

    private static void Serve(TcpListener listener, string directory)
    {
        var copies = new BareCopies(directory);
        while (true)
        {
            using var socket = listener.AcceptSocket();
            socket.NoDelay = true;
            new BareConnection(socket, copies).Serve();
        }
    }
}
