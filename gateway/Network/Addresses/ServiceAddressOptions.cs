using System.Net;
using System.Net.Sockets;

namespace Gateway.Network.Addresses;

/// <summary>An address that moves with volumes from gateway to gateway.</summary>
/// <param name="Volumes">At least one. The owner of the first has the address.</param>
/// <param name="Address">IPv4 or IPv6, global.</param>
/// <param name="PrefixLength">The length of the network prefix in bits.</param>
/// <param name="Device">The network device that gets the address at this gateway.</param>
internal sealed record ServiceAddress(IReadOnlyList<string> Volumes, IPAddress Address, int PrefixLength, string Device)
{
    public bool IsIPv6 => Address.AddressFamily == AddressFamily.InterNetworkV6;

    /// <summary>Whether both are the same address in the same place, and follow the same volume.</summary>
    public bool IsSameAs(ServiceAddress other) => this with { Volumes = other.Volumes } == other && Volumes[0] == other.Volumes[0];

    public override string ToString() => $"{Address}/{PrefixLength} on {Device}";
}

/// <summary>How clients find the gateway that serves a volume.</summary>
internal sealed record ServiceAddressOptions
{
    /// <summary>Addresses that move with volumes; none if clients use the addresses of the gateways.</summary>
    public IReadOnlyList<ServiceAddress> Addresses { get; init; } = [];

    /// <summary>The Services that the owners of volumes point at themselves; none outside of Kubernetes.</summary>
    public IReadOnlyList<ServiceName> Services { get; init; } = [];

    /// <summary>Absolute path of the program that is run when this gateway has acquired a volume; null for none.</summary>
    public string? OnAcquire { get; init; }

    /// <summary>Absolute path of the program that is run when this gateway has released a volume; null for none.</summary>
    public string? OnRelease { get; init; }

    /// <summary>Port of the readiness endpoint; null for none.</summary>
    public int? ReadyPort { get; init; }
}
