using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Gateway.Network.Addresses;
using Gateway.Network.Sockets;
using Gateway.Nfs.Exports;
using Gateway.Settings;

namespace Gateway.Hosting.Serving;

/// <summary>
/// Finds an address of this machine for clients, when the gateway listens on all addresses. It prefers an address to the host name,
/// because this machine does not know whether others can resolve the name.
/// </summary>
internal static class OwnAddress
{
    private static readonly AddressRange[] Private =
    [
        .. AddressRange.PrivateNetworks.Select(
            text => AddressRange.TryParse(text, out var range) ? range : throw new FormatException(text)),
    ];

    /// <summary>
    /// Returns the address for clients of a gateway that listens on all addresses. Uses the host name if the machine has only
    /// loopback addresses.
    /// </summary>
    /// <param name="options">The service addresses in the options are not used, because they may move away.</param>
    public static HostPort Of(GatewayOptions options)
    {
        var takesIPv6 = options.Listen.AddressFamily == AddressFamily.InterNetworkV6;
        var moving = ListServiceAddresses();
        var found = (
            from device in NetworkInterface.GetAllNetworkInterfaces()
            where device.OperationalStatus != OperationalStatus.Down && device.NetworkInterfaceType != NetworkInterfaceType.Loopback
            let properties = device.GetIPProperties()
            let leadsOn = properties.GatewayAddresses.Any(gateway => !gateway.Address.IsAny)
            from unicast in properties.UnicastAddresses
            let address = unicast.Address
            where address.AddressFamily == AddressFamily.InterNetwork || takesIPv6 && !address.IsIPv6LinkLocal
            where !options.Addresses.Addresses.Any(shared => shared.Address.Equals(address)) && !moving.Contains(address)
            orderby RankOf(address, leadsOn)
            select address).FirstOrDefault();
        return new HostPort(found?.ToString() ?? Dns.GetHostName(), options.NfsPort);
    }

    // Those of the control plane too, and those that a killed gateway has left behind.
    private static List<IPAddress> ListServiceAddresses()
    {
        try
        {
            return [.. HostAddresses.List().Where(address => address.IsService).Select(address => address.Address)];
        }
        catch (IOException)
        {
            // A process without netlink cannot have added any.
            return [];
        }
    }

    // Prefers private addresses. By default only private networks are allowed, so a client with a public address is refused, even on
    // this machine.
    private static int RankOf(IPAddress address, bool leadsOn) =>
        (Private.Any(range => range.Contains(address)) ? 0 : 4)
        + (leadsOn ? 0 : 2)
        + (address.AddressFamily == AddressFamily.InterNetwork ? 0 : 1);
}
