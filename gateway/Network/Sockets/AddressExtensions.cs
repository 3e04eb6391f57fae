using System.Net;

namespace Gateway.Network.Sockets;

/// <summary>Properties of IP addresses that the class library does not have.</summary>
internal static class AddressExtensions
{
    extension(IPAddress address)
    {
        /// <summary>Whether a listener at this address listens on all addresses of the machine: 0.0.0.0 or ::.</summary>
        public bool IsAny => address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);

        /// <summary>The IPv4 address, if an IPv6 socket shows it as <c>::ffff:a.b.c.d</c>.</summary>
        public IPAddress Unmapped => address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
    }

    extension(IPEndPoint endPoint)
    {
        /// <summary>The same port, with an IPv4 address if an IPv6 socket shows it as <c>::ffff:a.b.c.d</c>.</summary>
        public IPEndPoint Unmapped => new(endPoint.Address.Unmapped, endPoint.Port);
    }

    /// <summary>An IPv4 client of an IPv6 socket is written as IPv4.</summary>
    public static string ToPlainText(this IPAddress address) => address.Unmapped.ToString();
}
