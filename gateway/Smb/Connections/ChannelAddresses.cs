using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Gateway.Network.Sockets;
using Gateway.Protocol.Smb2.FileControl;

namespace Gateway.Smb.Connections;

/// <summary>The addresses to which a client may open further channels (MS-SMB2 3.3.5.15.11).</summary>
internal static class ChannelAddresses
{
    /// <summary>For devices that do not report their speed.</summary>
    private const ulong BitsPerSecondDefault = 1_000_000_000;

    /// <param name="listen">What the server listens on. If null, only <paramref name="reached"/> is listed.</param>
    /// <param name="reached">The address that the client has connected to.</param>
    public static List<NetworkInterfaceAddress> List(IPAddress? listen, IPAddress reached)
    {
        reached = reached.Unmapped;
        var found = new List<NetworkInterfaceAddress>();
        foreach (var device in NetworkInterface.GetAllNetworkInterfaces())
        {
            // Loopback and tunnels report their state as unknown.
            if (device.OperationalStatus is not (OperationalStatus.Up or OperationalStatus.Unknown)) continue;

            var properties = device.GetIPProperties();
            var addresses = properties.UnicastAddresses.Select(unicast => unicast.Address)
                .Where(address => IsOffered(address, listen ?? reached, reached))
                .ToList();
            if (addresses.Count == 0) continue;

            var index = (uint)(addresses[0].AddressFamily == AddressFamily.InterNetwork
                ? properties.GetIPv4Properties().Index
                : properties.GetIPv6Properties().Index);
            var capability = CapabilityOf(Path.Combine("/sys/class/net", device.Name));
            var speed = device.Speed > 0 ? (ulong)device.Speed : BitsPerSecondDefault;
            found.AddRange(addresses.Select(address => new NetworkInterfaceAddress(index, capability, speed, address)));
        }

        // macOS gives up its mount at a reconnect unless the address that it has dialled is listed. First, because the list may be cut.
        var own = found.Find(entry => entry.Address.Equals(reached)) ?? new NetworkInterfaceAddress(
            found.Select(entry => entry.Index).DefaultIfEmpty().Max() + 1, NetworkInterfaceCapability.None, BitsPerSecondDefault, reached);
        return [own, .. found.Where(entry => entry != own)];
    }

    /// <summary>
    /// True when the server listens on the address, and the client can use it. A client on another machine cannot use the loopback, and a
    /// client that connected through the loopback needs no other address.
    /// </summary>
    internal static bool IsOffered(IPAddress address, IPAddress listen, IPAddress reached)
    {
        if (address.Equals(reached)) return true;
        if (address.IsIPv6LinkLocal || IPAddress.IsLoopback(address) != IPAddress.IsLoopback(reached)) return false;
        if (listen.Equals(IPAddress.Any)) return address.AddressFamily == AddressFamily.InterNetwork;
        return listen.Equals(IPAddress.IPv6Any) || listen.Equals(address);
    }

    /// <summary>Windows opens several connections to one address only if the device spreads them over several receive queues.</summary>
    /// <param name="device">The directory of the device in sysfs, which a container may lack.</param>
    internal static NetworkInterfaceCapability CapabilityOf(string device) =>
        Directory.Exists(Path.Combine(device, "queues", "rx-1"))
            ? NetworkInterfaceCapability.ReceiveSideScaling
            : NetworkInterfaceCapability.None;
}
