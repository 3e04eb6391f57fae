using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;

namespace Gateway.Cluster.Domain;

/// <summary>Messages after their length, as Kerberos over TCP (RFC 4120 7.2.2) and SASL (RFC 4422 3.7) send them.</summary>
internal static class Frames
{
    public const int BytesMax = 1 << 20;

    public static async Task<Stream> ConnectAsync(IPAddress address, int port, CancellationToken cancellation)
    {
        var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(address, port, cancellation);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    public static byte[] Of(byte[] message)
    {
        byte[] frame = [0, 0, 0, 0, .. message];
        BinaryPrimitives.WriteInt32BigEndian(frame, message.Length);
        return frame;
    }

    public static async Task<byte[]> ReadAsync(Stream stream, CancellationToken cancellation)
    {
        var head = new byte[sizeof(int)];
        await stream.ReadExactlyAsync(head, cancellation);
        var length = BinaryPrimitives.ReadUInt32BigEndian(head);
        var message = length is > 0 and <= BytesMax ? new byte[length] : throw new IOException($"it has announced {length} bytes");
        await stream.ReadExactlyAsync(message, cancellation);
        return message;
    }
}
