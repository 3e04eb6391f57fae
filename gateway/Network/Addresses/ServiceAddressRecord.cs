using System.Collections.Immutable;
using System.Net;
using System.Text.Json.Serialization;

namespace Gateway.Network.Addresses;

/// <summary>Key <c>addresses</c>: the service addresses of <c>nasgate address add</c> (ADR 38).</summary>
internal sealed record ServiceAddressRecord
{
    public const string Key = "addresses";
    public const int AddressesMax = 64;

    public ImmutableList<RecordedAddress> Addresses { get; init; } = [];

    /// <summary>
    /// The leading volume. Its owner has the cluster's addresses, and gets all volumes without an address of their own. Null if the
    /// cluster has no address.
    /// </summary>
    public string? Leader { get; init; }

    public RecordedAddress? Find(IPAddress address) => Addresses.Find(known => known.Ip.Equals(address));

    /// <summary>The volume whose owner has the address.</summary>
    public string CarrierOf(RecordedAddress address) => address.Volume ?? Leader!;

    /// <summary>Keeps the leading volume if it still exists and has no address of its own. Otherwise chooses one.</summary>
    /// <param name="volumes">All volumes, the best choice first. At least one.</param>
    public ServiceAddressRecord WithLeaderAmong(IReadOnlyList<string> volumes)
    {
        if (Addresses.TrueForAll(address => address.Volume is not null)) return this with { Leader = null };

        var best = volumes.OrderBy(volume => (Addresses.Exists(address => address.Volume == volume), volume != Leader)).First();
        return this with { Leader = best };
    }
}

/// <param name="Address">IPv4 or IPv6, without a prefix.</param>
/// <param name="Volume">Null for an address of the cluster.</param>
/// <param name="PrefixLength">Null if each gateway uses that of its own address in the network.</param>
/// <param name="Device">Preferred if a gateway has several devices in the network.</param>
internal sealed record RecordedAddress(string Address, string? Volume = null, int? PrefixLength = null, string? Device = null)
{
    /// <exception cref="FormatException">The record has not been validated.</exception>
    [JsonIgnore]
    public IPAddress Ip => IPAddress.Parse(Address);
}
