using static Gateway.Network.Addresses.Netlink;

namespace Gateway.Network.Addresses;

/// <summary>Changes the addresses of this host through rtnetlink(7). Any thread: each request has its own socket.</summary>
internal static class RouteLink
{
    /// <summary>Enough for the largest reply: RTM_NEWLINK of a device with all its statistics has about 2 KiB.</summary>
    private const int ReplyBytesMax = 32 << 10;

    private const int AddressNotAvailable = 99;

    /// <summary>The sockaddr_nl of the kernel.</summary>
    public static ReadOnlySpan<byte> Kernel => [RawSocket.Netlink, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0];

    /// <exception cref="NetworkRefusedException">There is no such device.</exception>
    public static NetworkDevice Find(string device)
    {
        var what = $"find the network device {device}";
        var reply = Ask(RouteMessage.AskLink(device, Sequence), what);
        if (RouteMessage.TryReadLink(reply, Sequence, out var found)) return found;

        RouteMessage.TryReadError(reply, Sequence, out var errno);
        throw new NetworkRefusedException(what, errno);
    }

    /// <summary>Adds the address for the given time, or renews it for that time.</summary>
    /// <exception cref="NetworkRefusedException">The address was not added.</exception>
    public static void Put(ServiceAddress address, NetworkDevice device, uint lifetimeSeconds) =>
        Order(Routing, RouteMessage.Put(address, device.Index, lifetimeSeconds, Sequence), $"add the address {address}");

    /// <summary>Removes the address. Does nothing if it is gone already.</summary>
    /// <exception cref="NetworkRefusedException">The address was not removed.</exception>
    public static void Remove(ServiceAddress address, NetworkDevice device) =>
        Order(Routing, RouteMessage.Delete(address, device.Index, Sequence), $"remove the address {address}", AddressNotAvailable);

    private static byte[] Ask(byte[] request, string what)
    {
        using var socket = RawSocket.Open(RawSocket.Netlink, RawSocket.Raw, Routing);
        socket.Send(request, Kernel, what);
        var buffer = new byte[ReplyBytesMax];
        return buffer[..socket.Receive(buffer, what)];
    }
}
