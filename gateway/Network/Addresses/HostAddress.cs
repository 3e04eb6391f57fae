using System.Net;

namespace Gateway.Network.Addresses;

/// <summary>An address that a device of this host has now.</summary>
/// <param name="IsService">It has the short lifetime of a service address, so it is not the machine's own.</param>
internal sealed record HostAddress(IPAddress Address, int PrefixLength, string Device, bool IsService = false)
{
    /// <summary>A random IPv6 address for outgoing connections, which the kernel soon replaces (RFC 8981).</summary>
    public bool IsTemporary { get; init; }

    /// <summary>Its prefix is /32 or /128, so the kernel knows no neighbours by it.</summary>
    public bool IsAlone => PrefixLength == 8 * Address.GetAddressBytes().Length;

    /// <summary>The network of an address, with the host bits cleared.</summary>
    public static IPNetwork NetworkOf(IPAddress address, int prefixLength)
    {
        var bytes = address.GetAddressBytes();
        for (var at = 0; at < bytes.Length; at++) bytes[at] &= (byte)(0xFF & (0xFF00 >> Math.Clamp(prefixLength - 8 * at, 0, 8)));
        return new IPNetwork(new IPAddress(bytes), prefixLength);
    }
}
