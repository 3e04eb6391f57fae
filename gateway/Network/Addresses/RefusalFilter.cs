using System.Net;
using System.Net.Sockets;
using static Gateway.Network.Addresses.Netlink;

namespace Gateway.Network.Addresses;

/// <summary>
/// Keeps the kernel from refusing connections to a service address whose gateway has died, because Linux clients wait three seconds after
/// a refusal (ADR 35). Each address has an nftables table, which outlives the process and affects only packets from that address.
/// </summary>
/// <remarks>
/// Any thread. A refusal is the only segment with RST and ACK whose sequence number is 0 (RFC 9293 3.10.7.1). In the syntax of nft(8):
/// <code>
/// table ip nasgate_0a000032 { chain refusals { type filter hook output priority 0
///     ip saddr 10.0.0.50 tcp sport 2049 tcp flags == rst | ack tcp sequence 0 drop } }
/// </code>
/// The numbers below are those of linux/netfilter/nf_tables.h.
/// </remarks>
internal static class RefusalFilter
{
    private const string Chain = "refusals";

    private const byte Tables = 10;
    private const ushort BatchBegin = 16;
    private const ushort BatchEnd = 17;
    private const ushort NewTable = Tables << 8;
    private const ushort DeleteTable = (Tables << 8) | 2;
    private const ushort NewChain = (Tables << 8) | 3;
    private const ushort NewRule = (Tables << 8) | 6;

    private const uint OutputHook = 3;
    private const uint VerdictRegister = 0;
    private const uint DataRegister = 1;
    private const uint TransportProtocolKey = 16;
    private const uint NetworkHeader = 1;
    private const uint TransportHeader = 2;
    private const uint Equal = 0;
    private const uint Drop = 0;
    private const byte Tcp = 6;
    private const byte ResetAndAcknowledge = 0x14;

    /// <summary>Creates the table of the address, or replaces it in one step.</summary>
    /// <exception cref="IOException">The kernel has no nftables, or refuses.</exception>
    public static void Put(IPAddress address, IEnumerable<int> ports)
    {
        var table = Text(1, TableOf(address));
        byte[] chain = [.. table, .. Text(3, Chain), .. Nest(4, Number(1, OutputHook), Number(2, 0)), .. Text(7, "filter")];
        var rules = ports.Select(port => (NewRule, (byte[])[.. table, .. Text(2, Chain), .. Nest(4, RuleOf(address, port))]));
        Commit(
            address, "install the packet filter that speeds up a failover",
            [(NewTable, table), (DeleteTable, table), (NewTable, table), (NewChain, chain), .. rules]);
    }

    /// <summary>Deletes the table of the address, if there is one.</summary>
    /// <exception cref="IOException">The kernel has no nftables, or refuses.</exception>
    public static void Remove(IPAddress address)
    {
        var table = Text(1, TableOf(address));
        Commit(address, "remove the packet filter", [(NewTable, table), (DeleteTable, table)]);
    }

    private static string TableOf(IPAddress address) => $"nasgate_{Convert.ToHexStringLower(address.GetAddressBytes())}";

    private static bool IsIPv6(IPAddress address) => address.AddressFamily == AddressFamily.InterNetworkV6;

    private static byte[][] RuleOf(IPAddress address, int port) =>
    [
        Match(NetworkHeader, IsIPv6(address) ? 8u : 12u, address.GetAddressBytes()),
        Expression("meta", Number(1, DataRegister), Number(2, TransportProtocolKey)),
        Compare([Tcp]),
        Match(TransportHeader, 13, [ResetAndAcknowledge]),
        Match(TransportHeader, 0, [(byte)(port >> 8), (byte)(port & 0xFF)]),
        Match(TransportHeader, 4, [0, 0, 0, 0]),
        Expression("immediate", Number(1, VerdictRegister), Nest(2, Nest(2, Number(1, Drop)))),
    ];

    private static byte[] Match(uint header, uint offset, byte[] value) =>
    [
        .. Expression("payload", Number(1, DataRegister), Number(2, header), Number(3, offset), Number(4, (uint)value.Length)),
        .. Compare(value),
    ];

    private static byte[] Compare(byte[] value) =>
        Expression("cmp", Number(1, DataRegister), Number(2, Equal), Nest(3, Attribute(1, value)));

    private static byte[] Expression(string name, params byte[][] data) => Nest(1, Text(1, name), Nest(2, data));

    // A batch takes effect as a whole. The first reply is its first error, or else the acknowledgement of its last message.
    private static void Commit(IPAddress address, string what, (ushort Type, byte[] Attributes)[] changes)
    {
        byte[] family = [IsIPv6(address) ? (byte)RawSocket.IPv6 : (byte)RawSocket.IPv4, 0, 0, 0];
        var messages = changes.SelectMany((change, at) => Message(
            change.Type,
            Request | (change.Type == DeleteTable ? 0 : Create) | (at == changes.Length - 1 ? Acknowledge : 0),
            [.. family, .. change.Attributes]));
        byte[] subsystem = [0, 0, 0, Tables];
        byte[] batch = [.. Message(BatchBegin, Request, subsystem), .. messages, .. Message(BatchEnd, Request, subsystem)];
        Order(Netfilter, batch, what);
    }
}
