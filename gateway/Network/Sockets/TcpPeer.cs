using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;

namespace Gateway.Network.Sockets;

/// <summary>Asks the kernel about the peer of a TCP connection.</summary>
internal static class TcpPeer
{
    /// <summary>IPPROTO_TCP.</summary>
    private const int TcpLevel = 6;

    /// <summary>TCP_INFO of Linux; struct tcp_info only ever grows at its end.</summary>
    private const int InfoOption = 11;

    /// <summary>TCP_REPAIR of Linux.</summary>
    private const int RepairOption = 19;

    private const int InfoBytes = 60;

    private const int StateAt = 0;

    /// <summary>TCP_ESTABLISHED. In every other state that an accepted connection can have, a side has closed it.</summary>
    private const int Established = 1;
    private const int Closed = 7;

    /// <summary>Offset of the number of unanswered retransmissions of the oldest segment.</summary>
    private const int RetransmissionsAt = 2;
    private const int UnacknowledgedAt = 24;
    private const int SinceAcknowledgementAt = 56;

    /// <summary>Fewer retransmissions prove nothing, because new data is not acknowledged at once.</summary>
    private const int RetransmissionsMin = 2;

    /// <summary>
    /// Returns true if segments were sent repeatedly without an acknowledgement, and there has been none for the given time.
    /// Returns false if the kernel does not report this.
    /// </summary>
    public static bool IsSilent(Socket socket, TimeSpan time)
    {
        Span<byte> info = stackalloc byte[InfoBytes];
        Ask(socket, info);
        var since = TimeSpan.FromMilliseconds(BinaryPrimitives.ReadUInt32LittleEndian(info[SinceAcknowledgementAt..]));
        return info[RetransmissionsAt] >= RetransmissionsMin
            && BinaryPrimitives.ReadUInt32LittleEndian(info[UnacknowledgedAt..]) > 0
            && since >= time;
    }

    /// <summary>
    /// Returns true if the peer has closed the connection, even if its last bytes have not been read. Returns false if the kernel
    /// does not report this.
    /// </summary>
    public static bool HasClosed(Socket socket)
    {
        Span<byte> info = stackalloc byte[InfoBytes];
        Ask(socket, info);
        return info[StateAt] > Established;
    }

    /// <summary>False if this host no longer has the address at which a peer reached it, or if that cannot be found out.</summary>
    public static bool IsOfThisHost(IPAddress address)
    {
        try
        {
            // Sends nothing. With ip_nonlocal_bind, only the search for a route fails.
            using var probe = new Socket(address.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            probe.Bind(new IPEndPoint(address, 0));
            probe.Connect(probe.LocalEndPoint!);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    /// <summary>Closing the socket will send nothing, if the process has CAP_NET_ADMIN. Otherwise the peer may get a reset.</summary>
    public static void Mute(Socket socket)
    {
        try
        {
            socket.SetRawSocketOption(TcpLevel, RepairOption, BitConverter.GetBytes(1));
        }
        catch (SocketException)
        {
            // Not permitted, or the peer has reset the connection. A reset only makes the client try again sooner.
        }
    }

    /// <summary>Leaves zeros where the kernel does not report.</summary>
    private static void Ask(Socket socket, Span<byte> info)
    {
        info.Clear();
        if (!OperatingSystem.IsLinux()) return;

        try
        {
            _ = socket.GetRawSocketOption(TcpLevel, InfoOption, info);
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            info[StateAt] = Closed;
        }
    }
}
