using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Text;

namespace Gateway.Network.Addresses;

/// <summary>Requests and attributes that several protocols of netlink(7) share. Any thread: each request has its own socket.</summary>
internal static class Netlink
{
    public const int Routing = 0;
    public const int Diagnostics = 4;
    public const int Netfilter = 12;

    public const int Request = 0x001;
    public const int Acknowledge = 0x004;
    public const int Dump = 0x300;
    public const int Create = 0x400;

    public const int NoSuchEntry = 2;

    public const uint Sequence = 1;

    private const ushort Done = 3;
    private const ushort Nested = 0x8000;
    private const int ReplyBytesMax = 32 << 10;

    /// <summary>Sends a request that the kernel acknowledges.</summary>
    /// <param name="harmless">Error numbers that count as success.</param>
    /// <exception cref="IOException">The kernel refuses.</exception>
    public static void Order(int protocol, byte[] request, string what, params ReadOnlySpan<int> harmless)
    {
        using var socket = RawSocket.Open(RawSocket.Netlink, RawSocket.Raw, protocol);
        socket.Send(request, RouteLink.Kernel, what);
        Span<byte> reply = stackalloc byte[4096];
        if (!RouteMessage.TryReadError(reply[..socket.Receive(reply, what)], Sequence, out var errno)) throw Unexpected(what);
        if (errno != 0 && !harmless.Contains(errno)) throw new NetworkRefusedException(what, errno);
    }

    /// <summary>Sends a request with <see cref="Dump"/>, and passes on the body of each reply.</summary>
    /// <exception cref="IOException">The kernel refuses.</exception>
    public static void List(int protocol, byte[] request, string what, Action<ReadOnlySpan<byte>> read)
    {
        using var socket = RawSocket.Open(RawSocket.Netlink, RawSocket.Raw, protocol);
        socket.Send(request, RouteLink.Kernel, what);
        var buffer = new byte[ReplyBytesMax];
        while (true)
        {
            for (var rest = buffer.AsSpan(0, socket.Receive(buffer, what)); !rest.IsEmpty;)
            {
                if (RouteMessage.TryReadError(rest, Sequence, out var errno)) throw new NetworkRefusedException(what, errno);
                if (!RouteMessage.TryReadHead(rest, Sequence, out var type, out var body)) throw Unexpected(what);
                if (type == Done) return;

                read(body);
                rest = rest[Math.Min(rest.Length, RouteMessage.Padded(RouteMessage.HeadBytes + body.Length))..];
            }
        }
    }

    public static IOException Unexpected(string what) => new($"cannot {what}: unexpected reply from the kernel");

    /// <summary>The value of an attribute; empty if there is none.</summary>
    public static ReadOnlySpan<byte> Find(ReadOnlySpan<byte> attributes, int type)
    {
        while (attributes.Length >= 4 && MemoryMarshal.Read<ushort>(attributes) is >= 4 and var length && length <= attributes.Length)
        {
            if ((MemoryMarshal.Read<ushort>(attributes[2..]) & ~Nested) == type) return attributes[4..length];
            attributes = attributes[Math.Min(attributes.Length, RouteMessage.Padded(length))..];
        }

        return [];
    }

    public static byte[] Message(ushort type, int flags, byte[] body)
    {
        var message = RouteMessage.Begin(type, flags, Sequence, body.Length);
        body.CopyTo(message, RouteMessage.HeadBytes);
        return message;
    }

    public static byte[] Nest(ushort type, params byte[][] attributes) =>
        Attribute((ushort)(type | Nested), [.. attributes.SelectMany(attribute => attribute)]);

    public static byte[] Text(ushort type, string text) => Attribute(type, [.. Encoding.ASCII.GetBytes(text), 0]);

    public static byte[] Number(ushort type, uint number)
    {
        var value = new byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(value, number);
        return Attribute(type, value);
    }

    public static byte[] Attribute(ushort type, byte[] value)
    {
        var attribute = new byte[RouteMessage.Padded(4 + value.Length)];
        MemoryMarshal.Write(attribute, (ushort)(4 + value.Length));
        MemoryMarshal.Write(attribute.AsSpan(2), type);
        value.CopyTo(attribute, 4);
        return attribute;
    }
}
