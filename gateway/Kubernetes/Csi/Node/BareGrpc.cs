using System.Buffers.Binary;
using System.Text;

namespace Gateway.Kubernetes.Csi.Node;

/// <summary>
/// Answers short unary gRPC calls, one after another, without reading their headers. The kubelet registers plugins with the path of the
/// socket as <c>:authority</c>, which Kestrel refuses (kubernetes/kubernetes#109081).
/// </summary>
/// <remarks><code>frame, RFC 9113 4.1:  length u24 | type u8 | flags u8 | stream u32 | payload</code></remarks>
internal static class BareGrpc
{
    private const int PrefaceBytes = 24;
    private const int HeadBytes = 9;
    private const int PayloadBytesMax = 16 << 10;

    /// <summary>Before each gRPC message: compressed u8 | length u32.</summary>
    private const int PrefixBytes = 5;

    private const byte Data = 0;
    private const byte Headers = 1;
    private const byte Settings = 4;
    private const byte Ping = 6;

    private const byte EndStream = 1;
    private const byte Acknowledge = 1;
    private const byte EndHeaders = 4;

    /// <summary>Returns when the caller closes the connection.</summary>
    /// <param name="answer">Turns the message of a request into that of its response.</param>
    /// <exception cref="IOException">The connection breaks, or a request is too long.</exception>
    public static async Task ServeAsync(Stream connection, Func<byte[], byte[]> answer, CancellationToken stop)
    {
        await connection.ReadExactlyAsync(new byte[PrefaceBytes], stop);
        await connection.WriteAsync(Frame(Settings, 0, new byte[4], []), stop);
        var (head, request) = (new byte[HeadBytes], new List<byte>());
        while (await connection.ReadAtLeastAsync(head, HeadBytes, throwOnEndOfStream: false, stop) == HeadBytes)
        {
            var (length, type, flags, stream) = (BinaryPrimitives.ReadUInt32BigEndian(head) >> 8, head[3], head[4], head[5..]);
            if (length + request.Count > PayloadBytesMax) throw new IOException("the request is too long");

            var payload = new byte[length];
            await connection.ReadExactlyAsync(payload, stop);
            if (type is Settings or Ping && (flags & Acknowledge) == 0)
                await connection.WriteAsync(Frame(type, Acknowledge, stream, type == Ping ? payload : []), stop);
            if (type != Data) continue;

            request.AddRange(payload);
            if ((flags & EndStream) == 0) continue;

            await connection.WriteAsync(Response(stream, answer([.. request.Skip(PrefixBytes)])), stop);
            request.Clear();
        }
    }

    private static byte[] Response(byte[] stream, byte[] message) =>
    [
        .. Frame(Headers, EndHeaders, stream, [.. Field(":status", "200"), .. Field("content-type", "application/grpc")]),
        .. Frame(Data, 0, stream, [0, 0, .. Length(message), .. message]),
        .. Frame(Headers, EndHeaders | EndStream, stream, Field("grpc-status", "0")),
    ];

    private static byte[] Frame(byte type, byte flags, byte[] stream, byte[] payload) =>
        [.. Length(payload), type, flags, .. stream, .. payload];

    private static byte[] Length(byte[] bytes) => [0, (byte)(bytes.Length >> 8), (byte)(bytes.Length & 0xFF)];

    // A literal without indexing, RFC 7541 6.2.2.
    private static byte[] Field(string name, string value) =>
        [0, (byte)name.Length, .. Encoding.ASCII.GetBytes(name), (byte)value.Length, .. Encoding.ASCII.GetBytes(value)];
}
