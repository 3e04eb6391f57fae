using System.Net;
using System.Net.Sockets;

namespace Gateway.Network.Addresses;

/// <summary>What decides whether this gateway can hold an address, and on which device.</summary>
/// <param name="Listen">The address that the gateway listens on.</param>
/// <param name="Addresses">All addresses of the host.</param>
/// <param name="Lack">The privileges that the process lacks; null for none.</param>
internal sealed record HostFacts(IPAddress Listen, IReadOnlyList<HostAddress> Addresses, string? Lack)
{
    public const string CloudAdvice =
        "let the provider's API move the address with --on-acquire, or use a load balancer with --ready-port";

    /// <summary>Finds the device and the prefix of an address by the host's own address in the same network.</summary>
    public AddressSite Locate(RecordedAddress recorded)
    {
        var address = recorded.Ip;
        var own = Addresses.Where(one => !one.IsService && one.Address.AddressFamily == address.AddressFamily
            && !IPAddress.IsLoopback(one.Address) && !one.Address.IsIPv6LinkLocal).ToList();
        if (own.Exists(one => one.Address.Equals(address)))
            return AddressSite.Refused($"{address} is the machine's own address", "choose an unused address of the same network");

        var found = own.Select(one => (one.Device, Network: HostAddress.NetworkOf(one.Address, PrefixOf(one, recorded))))
            .Where(one => one.Network.Contains(address))
            .OrderBy(one => (one.Device != recorded.Device, one.Network.PrefixLength != recorded.PrefixLength, -one.Network.PrefixLength))
            .ToList();
        if (found is not [var (device, network), ..]) return OutsideOf(own, address);

        return RefuseIn(network, recorded) ?? RefuseProcess(address) ?? new AddressSite(network, device);
    }

    // DHCPv6 gives addresses without their prefix, so only the administrator knows it.
    private static int PrefixOf(HostAddress own, RecordedAddress recorded) =>
        own.PrefixLength == 128 ? recorded.PrefixLength ?? 128 : own.PrefixLength;

    private static AddressSite OutsideOf(List<HostAddress> own, IPAddress address)
    {
        var networks = own.Where(one => !one.IsAlone).Select(one => HostAddress.NetworkOf(one.Address, one.PrefixLength))
            .Distinct().ToList();
        var alone = own.Find(one => one.IsAlone);
        var problem = $"{address} is in none of the machine's networks";
        if (networks.Count > 0) problem += $" ({string.Join(", ", networks)})";
        if (alone is null) return AddressSite.Refused(problem, networks.Count > 0 ? "choose an unused address there" : null);

        return address.AddressFamily == AddressFamily.InterNetworkV6
            ? AddressSite.Refused(problem, $"{alone.Address} has no prefix: specify it, as in {address}/64")
            : AddressSite.Refused($"{problem}, and {alone.Device} has a /32 address, as in a cloud", CloudAdvice);
    }

    private static AddressSite? RefuseIn(IPNetwork network, RecordedAddress recorded)
    {
        var address = recorded.Ip;
        if (recorded.PrefixLength is { } given && given != network.PrefixLength)
            return AddressSite.Refused($"the network of {address} is {network}, not a /{given}", "leave the prefix out");

        // Networks of two addresses have no special ones (RFC 3021, RFC 6164).
        var hostBits = 8 * address.GetAddressBytes().Length - network.PrefixLength;
        if (hostBits < 2) return null;
        if (address.Equals(network.BaseAddress)) return AddressSite.Refused($"{address} is the network address of {network}");

        var number = address.GetAddressBytes().Aggregate(UInt128.Zero, (high, low) => (high << 8) | low);
        return address.AddressFamily == AddressFamily.InterNetwork && UInt128.TrailingZeroCount(~number) >= (uint)hostBits
            ? AddressSite.Refused($"{address} is the broadcast address of {network}")
            : null;
    }

    // Only a socket that listens on all addresses accepts clients on one that is added later. :: covers both families.
    private AddressSite? RefuseProcess(IPAddress address)
    {
        var isIPv6 = address.AddressFamily == AddressFamily.InterNetworkV6;
        if (!Listen.Equals(IPAddress.IPv6Any) && (isIPv6 || !Listen.Equals(IPAddress.Any)))
        {
            return AddressSite.Refused(
                $"the gateway listens only on {(Listen.Equals(IPAddress.Any) ? "IPv4" : Listen)}",
                $"restart it with --listen {(isIPv6 ? "::" : "0.0.0.0")}");
        }

        return Lack is null ? null : AddressSite.Refused($"the gateway lacks {Lack}", "run it as root, or as the package's service");
    }
}

/// <summary>Where this gateway puts an address, or why it cannot.</summary>
/// <param name="Network">Null if it cannot.</param>
/// <param name="Device">Null if it cannot.</param>
/// <param name="Problem">Null if it can, and clients can reach it there.</param>
/// <param name="Advice">What to do about the problem; may be null.</param>
internal sealed record AddressSite(IPNetwork? Network, string? Device, string? Problem = null, string? Advice = null)
{
    public static AddressSite Refused(string problem, string? advice = null) => new(null, null, problem, advice);
}
