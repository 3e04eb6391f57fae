using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Gateway.Network.Addresses;

/// <summary>
/// Removes what the kernel remembers of closed connections to an address, through sock_diag(7). A Linux NFS client reconnects from the same
/// port, so its connection to another gateway can match one that is still in TIME-WAIT here. The kernel would then acknowledge the client's
/// segments instead of resetting the connection, and each of them would restart the timer of that state (RFC 9293 3.10.7.4).
/// </summary>
/// <remarks>
/// Needs Linux 6.0 with CONFIG_INET_DIAG_DESTROY. Any thread.
/// <code>
/// inet_diag_req_v2  family u8 | protocol u8 | 0 u16 | states u32 | inet_diag_sockid
/// inet_diag_msg     family u8 | state u8 | timer u8 | retransmissions u8 | inet_diag_sockid | …
/// inet_diag_sockid  local port | remote port | local address 16 | remote address 16 | device u32 | cookie 8
/// </code>
/// </remarks>
internal static class ClosedConnections
{
    private const string What = "discard the closed connections to the address";
    private const int IdBytes = 48;
    private const byte Tcp = 6;

    private const ushort ByFamily = 20;
    private const ushort Destroy = 21;

    // TCP_FIN_WAIT2 and TCP_TIME_WAIT.
    private const uint States = (1 << 5) | (1 << 6);

    private const int Stale = 116;

    /// <exception cref="IOException">Some may be left.</exception>
    public static void Discard(IPAddress address)
    {
        if (address.AddressFamily == AddressFamily.InterNetwork) Discard(RawSocket.IPv4, address.GetAddressBytes());

        // A port that listens on :: has its IPv4 connections under mapped addresses.
        Discard(RawSocket.IPv6, address.MapToIPv6().GetAddressBytes());
    }

    private static void Discard(byte family, byte[] address) =>
        Netlink.List(Netlink.Diagnostics, Request(ByFamily, Netlink.Dump, family, []), What, body =>
        {
            if (body.Length < 4 + IdBytes) throw Netlink.Unexpected(What);

            // The cookie in the id keeps the kernel from taking a newer connection or the listening socket instead.
            var id = body.Slice(4, IdBytes);
            if (id[4..].StartsWith(address))
                Netlink.Order(Netlink.Diagnostics, Request(Destroy, Netlink.Acknowledge, family, id), What, Netlink.NoSuchEntry, Stale);
        });

    private static byte[] Request(ushort type, int flags, byte family, ReadOnlySpan<byte> id)
    {
        var body = new byte[8 + IdBytes];
        (body[0], body[1]) = (family, Tcp);
        MemoryMarshal.Write(body.AsSpan(4), States);
        id.CopyTo(body.AsSpan(8));
        return Netlink.Message(type, Netlink.Request | flags, body);
    }
}
