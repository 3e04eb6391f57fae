using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;

namespace Gateway.Network.Addresses;

/// <summary>Asks the neighbours on a device whether one of them has an address (RFC 5227 2.1.1, RFC 4862 5.4.2).</summary>
/// <remarks>The probes have no source address, so they change no neighbour's cache.</remarks>
internal static class NeighbourProbe
{
    private const string What = "probe for the address";
    private const int Probes = 3;
    private const int ArpBytes = 28;
    private const int IPv6HeadBytes = 40;
    private const byte IcmpV6 = 58;
    private const byte Solicitation = 135;
    private const byte Advertisement = 136;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(300);

    /// <summary>Blocks for up to a second.</summary>
    /// <returns>The hardware address of the host that answers, empty if the answer has none; null if no host answers.</returns>
    /// <exception cref="NetworkRefusedException">A probe was not sent.</exception>
    public static byte[]? Ask(IPAddress address, NetworkDevice device, TimeProvider time)
    {
        if (!device.HasNeighbours) return null;

        var isIPv6 = address.AddressFamily == AddressFamily.InterNetworkV6;
        using var sender = RawSocket.Open(RawSocket.Packet, RawSocket.Datagram, 0);
        using var receiver = isIPv6
            ? RawSocket.Open(RawSocket.IPv6, RawSocket.Raw, IcmpV6)
            : RawSocket.Open(RawSocket.Packet, RawSocket.Datagram, BinaryPrimitives.ReverseEndianness(NeighbourAnnouncement.ArpProtocol));
        var (probe, destination) = isIPv6
            ? (Solicit(address), NeighbourAnnouncement.Destination(
                device, NeighbourAnnouncement.IPv6Protocol, [0x33, 0x33, 0xFF, .. address.GetAddressBytes()[13..]]))
            : (Arp(address, device.HardwareAddress), NeighbourAnnouncement.Destination(
                device, NeighbourAnnouncement.ArpProtocol, NeighbourAnnouncement.Everybody));
        var buffer = new byte[256];
        for (var sent = 0; sent < Probes; sent++)
        {
            sender.Send(probe, destination, What);
            var began = time.GetTimestamp();
            for (var left = Interval; left > TimeSpan.Zero; left = Interval - time.GetElapsedTime(began))
            {
                if (receiver.Poll(left) && ReadAnswer(buffer.AsSpan(0, receiver.Receive(buffer, What)), address) is { } host) return host;
            }
        }

        return null;
    }

    /// <summary>An ARP request from the address 0.0.0.0.</summary>
    public static byte[] Arp(IPAddress address, ReadOnlySpan<byte> hardwareAddress)
    {
        var packet = NeighbourAnnouncement.Arp(address, hardwareAddress, isReply: false);
        packet.AsSpan(14, 4).Clear();
        return packet;
    }

    /// <summary>A neighbour solicitation from :: to the solicited-node group of the address (RFC 4861 4.3).</summary>
    /// <remarks><code>IPv6 head 40 | 135 u8 | 0 u8 | checksum u16 | 0 u32 | target 16</code></remarks>
    public static byte[] Solicit(IPAddress address)
    {
        const int MessageBytes = 24;
        byte[] group = [0xFF, 0x02, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0xFF, .. address.GetAddressBytes()[13..]];
        var packet = new byte[IPv6HeadBytes + MessageBytes];
        (packet[0], packet[5], packet[6], packet[7]) = (6 << 4, MessageBytes, IcmpV6, 255);
        group.CopyTo(packet, 24);

        var message = packet.AsSpan(IPv6HeadBytes);
        message[0] = Solicitation;
        address.GetAddressBytes().CopyTo(message[8..]);
        BinaryPrimitives.WriteUInt16BigEndian(message[2..], InternetChecksum.Of(IPAddress.IPv6Any, new IPAddress(group), IcmpV6, message));
        return packet;
    }

    /// <summary>Reads an ARP packet or an ICMPv6 message, by the family of the address.</summary>
    /// <returns>As for <see cref="Ask"/>.</returns>
    public static byte[]? ReadAnswer(ReadOnlySpan<byte> packet, IPAddress address)
    {
        var wanted = address.GetAddressBytes();
        if (wanted.Length == 4) return packet.Length >= ArpBytes && packet[14..].StartsWith(wanted) ? packet[8..14].ToArray() : null;
        if (packet.Length < 24 || packet[0] != Advertisement || !packet[8..].StartsWith(wanted)) return null;

        return packet[24..] is [2, 1, .. { Length: >= 6 } hardware] ? hardware[..6].ToArray() : [];
    }
}
