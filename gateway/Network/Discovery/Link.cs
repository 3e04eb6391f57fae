using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Gateway.Network.Addresses;
using Gateway.Network.Sockets;

namespace Gateway.Network.Discovery;

/// <summary>One network device with one version of IP. Each link has its own sockets, and claims the name for itself.</summary>
/// <param name="Index">Of the device. One that was removed and added again has a new index.</param>
internal sealed record Link(string Device, int Index, AddressFamily Family)
{
    public const int LinksMax = 64;
    public const int AddressesMax = 8;

    private static readonly IPNetwork LinkLocalIPv4 = IPNetwork.Parse("169.254.0.0/16");

    /// <summary>Where the name leads on this device, in both versions of IP.</summary>
    public required IReadOnlyList<IPAddress> Announced { get; init; }

    /// <summary>Where clients on this link reach the gateway over HTTP; null if nothing is announced in its version of IP.</summary>
    public IPAddress? HttpAddress { get; init; }

    /// <summary>The addresses of all devices.</summary>
    public required IReadOnlyList<HostAddress> Machine { get; init; }

    public (int, AddressFamily) Key => (Index, Family);

    /// <summary>The links of this machine on which the gateway listens.</summary>
    /// <exception cref="IOException">The kernel does not list the addresses.</exception>
    /// <exception cref="NetworkInformationException">It does not list the devices.</exception>
    public static IReadOnlyList<Link> List(Offer offer) => Choose(
        offer,
        from device in NetworkInterface.GetAllNetworkInterfaces()
        where device is { NetworkInterfaceType: NetworkInterfaceType.Ethernet or NetworkInterfaceType.Wireless80211 }
        where device is { SupportsMulticast: true, OperationalStatus: OperationalStatus.Up or OperationalStatus.Unknown }
        select (device.Name, device.GetIPProperties().GetIPv4Properties().Index),
        HostAddresses.List());

    internal static IReadOnlyList<Link> Choose(
        Offer offer, IEnumerable<(string Name, int Index)> devices, IReadOnlyList<HostAddress> machine) =>
    [
        .. (from device in devices
            let usable = machine.Where(own => own.Device == device.Name && IsListenedOn(own.Address, offer.Listen)).ToList()
            let announced = ChooseAnnounced(offer, usable)
            where announced.Count > 0
            from family in usable.Select(own => own.Address.AddressFamily).Distinct()
            select new Link(device.Name, device.Index, family)
            {
                Announced = announced,
                HttpAddress = ChooseForHttp(family, announced, usable),
                Machine = machine,
            }).Take(LinksMax),
    ];

    /// <summary>Whether a listener at <paramref name="listen"/> accepts connections to the address.</summary>
    public static bool IsListenedOn(IPAddress address, IPAddress listen) => listen.IsAny
        ? listen.AddressFamily == AddressFamily.InterNetworkV6 || address.AddressFamily == AddressFamily.InterNetwork
        : listen.Equals(address);

    /// <summary>Whether the address is in a network of this device (RFC 6762 §11).</summary>
    public bool IsNeighbour(IPAddress address) =>
        address.AddressFamily == Family && (address.IsIPv6LinkLocal || LinkLocalIPv4.Contains(address) || Machine.Any(own =>
            own.Device == Device && HostAddress.NetworkOf(own.Address, own.PrefixLength).Contains(address)));

    public bool IsThisMachine(IPAddress address)
    {
        var withoutScope = new IPAddress(address.GetAddressBytes());
        return Machine.Any(own => own.Address.Equals(withoutScope));
    }

    // The service addresses of other volumes are left out: they may move away alone.
    private static List<IPAddress> ChooseAnnounced(Offer offer, List<HostAddress> usable)
    {
        var service = usable.Select(own => own.Address).Where(offer.ServiceAddresses.Contains).ToList();
        var lasting = usable.Where(own => own is { IsService: false, IsTemporary: false }).Select(own => own.Address).ToList();

        // Many programs cannot connect to a link-local IPv6 address, because a record does not say on which device it is.
        var routable = lasting.FindAll(address => !address.IsIPv6LinkLocal);
        return [.. (service.Count > 0 ? service : routable.Count > 0 ? routable : lasting).Take(AddressesMax)];
    }

    // Over IPv6, clients expect a link-local address, and know its device.
    private static IPAddress? ChooseForHttp(AddressFamily family, List<IPAddress> announced, List<HostAddress> usable) =>
        announced.Find(address => address.AddressFamily == family) is { } first
            ? usable.Find(own => own.Address.AddressFamily == family && own.Address.IsIPv6LinkLocal)?.Address ?? first
            : null;
}
