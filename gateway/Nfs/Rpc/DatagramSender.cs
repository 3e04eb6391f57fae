using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Gateway.Network.Sockets;

namespace Gateway.Nfs.Rpc;

/// <summary>
/// Sends datagrams from one of the addresses that a socket listens on, with IP_PKTINFO and IPV6_PKTINFO (ip(7), RFC 3542 §6.2). By default
/// the kernel uses the first address of the interface, and a caller that sent to another one ignores the reply.
/// </summary>
internal static unsafe partial class DatagramSender
{
    private const int InternetLevel = 0;
    private const int PacketInformation = 8;
    private const int Internet6Level = 41;
    private const int PacketInformation6 = 50;
    private const int DoNotWait = 0x40;

    private const int AddressBytes = 4;
    private const int Address6Bytes = 16;
    private const int ControlBytesMax = 40;

    private static readonly int ControlHeaderBytes = nuint.Size + (2 * sizeof(int));

    /// <summary>Sends immediately or not at all. The caller retransmits if the reply is lost.</summary>
    /// <param name="socket">IPv4 or IPv6. A dual-stack socket also sends to IPv4.</param>
    /// <param name="datagram">All of it.</param>
    /// <param name="to">The sender of the request, as the socket reported it.</param>
    /// <param name="asked">The local address at which the request arrived.</param>
    /// <returns>False when the kernel refuses, mostly because the address is not ours: a broadcast one, or one that has gone.</returns>
    public static bool TrySend(Socket socket, ReadOnlySpan<byte> datagram, IPEndPoint to, in IPPacketInformation asked)
    {
        Span<byte> control = stackalloc byte[ControlBytesMax];
        control.Clear();
        var length = WriteControl(control, asked);
        var name = to.Serialize();
        fixed (byte* nameAt = name.Buffer.Span, bytesAt = datagram, controlAt = control)
        {
            var part = new Part { At = bytesAt, Bytes = (nuint)datagram.Length };
            var message = new Message
            {
                Name = nameAt,
                NameBytes = (uint)name.Size,
                Parts = &part,
                PartCount = 1,
                Control = controlAt,
                ControlBytes = (nuint)length,
            };
            return Send(socket.SafeHandle, &message, DoNotWait) >= 0;
        }
    }

    // A cmsghdr, then in_pktinfo or in6_pktinfo. The interface is left to the routes, except for link-local addresses, which
    // mean nothing without it.
    private static int WriteControl(Span<byte> control, in IPPacketInformation asked)
    {
        var source = asked.Address.Unmapped;
        var is4 = source.AddressFamily == AddressFamily.InterNetwork;
        var length = ControlHeaderBytes + (is4 ? sizeof(int) + (2 * AddressBytes) : Address6Bytes + sizeof(int));
        var value = control[ControlHeaderBytes..];
        MemoryMarshal.Write(control, (nuint)length);
        MemoryMarshal.Write(control[nuint.Size..], is4 ? InternetLevel : Internet6Level);
        MemoryMarshal.Write(control[(nuint.Size + sizeof(int))..], is4 ? PacketInformation : PacketInformation6);
        source.TryWriteBytes(is4 ? value[sizeof(int)..] : value, out _);
        if (source.IsIPv6LinkLocal) MemoryMarshal.Write(value[Address6Bytes..], asked.Interface);
        return (length + nuint.Size - 1) & -nuint.Size;
    }

    [LibraryImport("libc", EntryPoint = "sendmsg", SetLastError = true)]
    private static partial nint Send(SafeSocketHandle socket, Message* message, int flags);

    /// <summary>struct iovec.</summary>
    private struct Part
    {
        public byte* At;
        public nuint Bytes;
    }

    /// <summary>struct msghdr.</summary>
    private struct Message
    {
        public byte* Name;
        public uint NameBytes;
        public Part* Parts;
        public nuint PartCount;
        public byte* Control;
        public nuint ControlBytes;
        public int Flags;
    }
}
