using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Links;

/// <summary>How the owner reaches a node: over the network, or within its process.</summary>
public interface INodeConnector
{
    /// <summary>The node's address, for display.</summary>
    string Address { get; }

    /// <summary>Opens a link, before its handshake.</summary>
    /// <param name="link">What it is for; encrypted when its trust is by certificates.</param>
    /// <param name="cancellation">Cancels the attempt.</param>
    /// <exception cref="IOException">The node is not running.</exception>
    /// <exception cref="LinkRefusedException">The node's certificate is not trusted.</exception>
    /// <exception cref="SocketException">The node is unreachable.</exception>
    ValueTask<IFrameTransport> ConnectAsync(NodeLinkOptions link, CancellationToken cancellation);
}

/// <summary>A node that listens on a TCP port.</summary>
public sealed class TcpNodeConnector(string host, int port) : INodeConnector
{
    // <linux/tcp.h>; the runtime has no name for it.
    private const int UserTimeoutOption = 18;

    private static readonly TimeSpan QuietMax = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ProbePause = TimeSpan.FromSeconds(5);

    private readonly int _port = port is > 0 and <= 65535
        ? port
        : throw new ArgumentOutOfRangeException(nameof(port), port, "Invalid node port.");

    public string Address => $"{host}:{_port}";

    public async ValueTask<IFrameTransport> ConnectAsync(NodeLinkOptions link, CancellationToken cancellation)
    {
        var stream = new LinkStream(await ReachAsync(link.RequestTimeout, cancellation));
        return link.Trust.Tls is { } tls
            ? await tls.ConnectAsync(stream, link.Node, link.OutboxBytesMax, cancellation)
            : new StreamTransport(stream, stream, link.OutboxBytesMax, stream) { Established = stream.Trust };
    }

    /// <summary>
    /// Lets the kernel end the connection when the other machine acknowledges nothing for so long. By itself it tries for a
    /// quarter of an hour, while the node may be up again elsewhere; and what has no answer of its own, as heartbeats, is
    /// not noticed in any other way.
    /// </summary>
    internal static void EndWhenSilent(Socket socket, TimeSpan longest)
    {
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, (int)QuietMax.TotalSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, (int)ProbePause.TotalSeconds);
        if (!OperatingSystem.IsLinux()) return;

        Span<byte> milliseconds = stackalloc byte[sizeof(int)];
        MemoryMarshal.Write(milliseconds, (int)longest.TotalMilliseconds);
        socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, UserTimeoutOption, milliseconds);
    }

    private static async Task<LinkSocket> ReachAsync(IPEndPoint node, TimeSpan silenceMax, CancellationToken cancellation)
    {
        var socket = new Socket(node.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        var connection = new LinkSocket(socket);
        try
        {
            EndWhenSilent(socket, silenceMax);
            await connection.ConnectAsync(node, cancellation);
            return connection;
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    // Tries the addresses of the host in order, and reports the failure of the last.
    private async Task<LinkSocket> ReachAsync(TimeSpan silenceMax, CancellationToken cancellation)
    {
        var addresses = IPAddress.TryParse(host, out var literal) ? [literal] : await Dns.GetHostAddressesAsync(host, cancellation);
        for (var at = 0; at < addresses.Length; at++)
        {
            var address = addresses[at].IsIPv4MappedToIPv6 ? addresses[at].MapToIPv4() : addresses[at];
            try
            {
                return await ReachAsync(new IPEndPoint(address, _port), silenceMax, cancellation);
            }
            catch (SocketException) when (at < addresses.Length - 1)
            {
                // The next address may work.
            }
        }

        throw new SocketException((int)SocketError.HostNotFound);
    }
}
