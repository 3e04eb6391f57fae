using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using static Gateway.Network.Addresses.Netlink;

namespace Gateway.Network.Addresses;

/// <summary>An entry of the kernel's connection tracking.</summary>
/// <param name="Ends">As the client sees them.</param>
/// <param name="Target">Where NAT sends the client's packets.</param>
/// <param name="Key">The body of a request that names this entry, and no later one with the same ends.</param>
internal sealed record TrackedConnection(ClientConnection Ends, IPAddress Target, bool IsTcp, byte[] Key);

/// <summary>Reads and changes the connection tracking of this host. Any thread.</summary>
/// <remarks>The numbers are those of linux/netfilter/nfnetlink_conntrack.h.</remarks>
internal static class ConnectionTracking
{
    private const ushort NewEntry = 0x100;
    private const ushort GetEntry = 0x101;
    private const ushort DeleteEntry = 0x102;

    private const ushort OriginalTuple = 1;
    private const ushort ReplyTuple = 2;
    private const ushort SourceNat = 6;
    private const ushort Lifetime = 7;
    private const ushort Id = 12;
    private const ushort Zone = 18;

    private const ushort TupleAddresses = 1;
    private const ushort TupleProtocol = 2;
    private const ushort ProtocolNumber = 1;
    private const ushort SourcePort = 2;
    private const ushort DestinationPort = 3;

    private const int HeadBytes = 4;
    private const byte Tcp = 6;
    private const uint ConnectSecondsMax = 10;

    /// <summary>The entries of TCP and UDP whose clients have connected to one of the given ends.</summary>
    /// <exception cref="IOException">The kernel refuses.</exception>
    public static List<TrackedConnection> ListTo(Func<IPEndPoint, bool> isWanted)
    {
        var found = new List<TrackedConnection>();
        List(Netfilter, Message(GetEntry, Request | Dump, new byte[HeadBytes]), "list the tracked connections", body =>
        {
            if (Read(body, isWanted) is { } entry) found.Add(entry);
        });
        return found;
    }

    /// <summary>The next packet of the client passes the NAT rules again.</summary>
    /// <exception cref="IOException">The kernel refuses.</exception>
    public static void Delete(TrackedConnection entry) => Delete(entry.Key);

    /// <summary>
    /// Makes the next TCP connection between the two ends seem to come from another address. This needs no rule of its own, but takes
    /// effect only on a host that has NAT rules.
    /// </summary>
    /// <exception cref="IOException">The kernel refuses.</exception>
    public static void TranslateSource(IPEndPoint from, IPEndPoint to, IPAddress source)
    {
        var (key, request) = Translation(from, to, source);

        // An earlier connection from the same port may still have its entry.
        Delete(key);
        Order(Netfilter, request, "translate the source of a connection");
    }

    /// <summary>The key of the entry for <see cref="TranslateSource"/>, and the request that creates it.</summary>
    public static (byte[] Key, byte[] Request) Translation(IPEndPoint from, IPEndPoint to, IPAddress source)
    {
        var isIPv6 = source.AddressFamily == AddressFamily.InterNetworkV6;
        byte[] key = [(byte)(isIPv6 ? RawSocket.IPv6 : RawSocket.IPv4), 0, 0, 0, .. Tuple(OriginalTuple, from, to, isIPv6)];
        var nat = Nest(SourceNat, Attribute((ushort)(isIPv6 ? 4 : 1), source.GetAddressBytes()));
        byte[] entry = [.. key, .. Tuple(ReplyTuple, to, from, isIPv6), .. Number(Lifetime, ConnectSecondsMax), .. nat];
        return (key, Message(NewEntry, Request | Acknowledge | Create, entry));
    }

    private static void Delete(byte[] key) =>
        Order(Netfilter, Message(DeleteEntry, Request | Acknowledge, key), "delete a tracked connection", NoSuchEntry);

    /// <summary>Parses an entry of the kernel's list. Null if it is not wanted, or has no ports.</summary>
    public static TrackedConnection? Read(ReadOnlySpan<byte> body, Func<IPEndPoint, bool> isWanted)
    {
        var isIPv6 = body[0] == RawSocket.IPv6;
        var attributes = body[HeadBytes..];
        var original = Find(attributes, OriginalTuple);
        if (ReadEnd(original, isIPv6, DestinationPort) is not { } service || !isWanted(service)) return null;

        var (client, target) = (ReadEnd(original, isIPv6, SourcePort)!, ReadEnd(Find(attributes, ReplyTuple), isIPv6, SourcePort)!);
        byte[] key = [.. body[..HeadBytes], .. Nest(OriginalTuple, original.ToArray()), .. Copy(attributes, Id), .. Copy(attributes, Zone)];
        return new(new(service, client), target.Address, Find(Find(original, TupleProtocol), ProtocolNumber) is [Tcp], key);
    }

    private static byte[] Copy(ReadOnlySpan<byte> attributes, ushort type) =>
        Find(attributes, type) is { IsEmpty: false } value ? Attribute(type, value.ToArray()) : [];

    // Null for a protocol without ports.
    private static IPEndPoint? ReadEnd(ReadOnlySpan<byte> tuple, bool isIPv6, ushort side) =>
        Find(Find(tuple, TupleProtocol), side) is { Length: 2 } port
            ? new(new IPAddress(Find(Find(tuple, TupleAddresses), AddressType(isIPv6, side))), BinaryPrimitives.ReadUInt16BigEndian(port))
            : null;

    private static byte[] Tuple(ushort type, IPEndPoint from, IPEndPoint to, bool isIPv6)
    {
        return Nest(
            type, Nest(TupleAddresses, Address(SourcePort, from), Address(DestinationPort, to)),
            Nest(TupleProtocol, Attribute(ProtocolNumber, [Tcp]), Port(SourcePort, from), Port(DestinationPort, to)));

        byte[] Address(ushort side, IPEndPoint end) => Attribute(AddressType(isIPv6, side), end.Address.GetAddressBytes());

        static byte[] Port(ushort side, IPEndPoint end) => Attribute(side, [(byte)(end.Port >> 8), (byte)(end.Port & 0xFF)]);
    }

    // CTA_IP_V4_SRC, CTA_IP_V4_DST, CTA_IP_V6_SRC and CTA_IP_V6_DST are 1 to 4.
    private static ushort AddressType(bool isIPv6, ushort side) => (ushort)((isIPv6 ? 3 : 1) + (side == DestinationPort ? 1 : 0));
}
