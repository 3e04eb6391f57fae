using System.Net;
using System.Runtime.InteropServices;
using System.Text;

namespace Gateway.Network.Addresses;

/// <summary>Lists the addresses of this host through rtnetlink(7). The runtime's own list lacks their lifetimes. Any thread.</summary>
/// <remarks>The layouts are those of <see cref="RouteMessage"/>.</remarks>
internal static partial class HostAddresses
{
    private const string What = "list the addresses of this machine";
    private const int AddressHeadBytes = 8;
    private const int NameBytes = 16;

    private const ushort GetAddress = 22;

    // IFA_F_TEMPORARY. For IPv4, the bit marks a secondary address.
    private const byte TemporaryFlag = 1;

    private const ushort AddressAttribute = 1;
    private const ushort LocalAttribute = 2;
    private const ushort CacheInfoAttribute = 6;

    /// <exception cref="IOException">The kernel does not list them.</exception>
    public static IReadOnlyList<HostAddress> List()
    {
        var found = new List<HostAddress>();
        Netlink.List(Netlink.Routing, Netlink.Message(GetAddress, Netlink.Request | Netlink.Dump, new byte[AddressHeadBytes]), What, body =>
        {
            if (Read(body, NameOf) is { } address) found.Add(address);
        });
        return found;
    }

    /// <summary>Reads the body of RTM_NEWADDR. Null for another family than IPv4 and IPv6, and for a device that is gone.</summary>
    internal static HostAddress? Read(ReadOnlySpan<byte> body, Func<uint, string?> nameOf)
    {
        if (body.Length < AddressHeadBytes || body[0] is not (RawSocket.IPv4 or RawSocket.IPv6)) return null;

        // On a point-to-point link, IFA_ADDRESS is that of the other end.
        var address = Find(body, LocalAttribute) is { IsEmpty: false } local ? local : Find(body, AddressAttribute);
        if (address.Length is not (4 or 16) || nameOf(MemoryMarshal.Read<uint>(body[4..])) is not { } device) return null;

        var cache = Find(body, CacheInfoAttribute);
        var isService = cache.Length >= 8 && MemoryMarshal.Read<uint>(cache[4..]) <= HeldAddress.Lifetime.TotalSeconds;
        var isTemporary = body[0] == RawSocket.IPv6 && (body[2] & TemporaryFlag) != 0;
        return new HostAddress(new IPAddress(address), body[1], device, isService) { IsTemporary = isTemporary };
    }

    private static ReadOnlySpan<byte> Find(ReadOnlySpan<byte> body, ushort attribute) => Netlink.Find(body[AddressHeadBytes..], attribute);

    private static string? NameOf(uint device)
    {
        Span<byte> name = stackalloc byte[NameBytes];
        return IndexToName(device, name) == 0 ? null : Encoding.UTF8.GetString(name[..name.IndexOf((byte)0)]);
    }

    [LibraryImport("libc", EntryPoint = "if_indextoname")]
    private static partial nint IndexToName(uint device, Span<byte> name);
}
