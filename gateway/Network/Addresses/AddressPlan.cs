using System.Collections.Immutable;
using System.Net;

namespace Gateway.Network.Addresses;

/// <summary>The service addresses as one gateway knows them at one moment, and what follows from them for the volumes. Immutable.</summary>
/// <param name="Given">The addresses of <c>--address</c>.</param>
/// <param name="Record">The addresses of the control plane.</param>
/// <param name="Sites">Where this gateway puts each address of the record.</param>
internal sealed record AddressPlan(
    IReadOnlyList<ServiceAddress> Given, ServiceAddressRecord Record, ImmutableDictionary<IPAddress, AddressSite> Sites)
{
    public static AddressPlan Empty { get; } = new([], new ServiceAddressRecord(), []);

    /// <inheritdoc cref="ServiceAddressOptions.Services"/>
    public IReadOnlyList<ServiceName> Services { get; init; } = [];

    public ServiceName? ServiceOf(string volume) => Services.FirstOrDefault(service => service.Volume == volume);

    /// <summary>Whether a recorded address or a Service leads to this volume alone, so that it can move by itself.</summary>
    public bool MovesAlone(string volume) => Record.Addresses.Exists(address => address.Volume == volume) || ServiceOf(volume) is not null;

    /// <summary>The volume whose owner should own this one too; null if this one leads, or is independent.</summary>
    public string? LeaderOf(string volume) => volume == Record.Leader || HasOwnAddress(volume) ? null : Record.Leader;

    /// <summary>Whether the volume is served at the cluster's address.</summary>
    public bool IsAtClusterAddress(string volume) => volume == Record.Leader || LeaderOf(volume) is not null;

    public bool HasOwnAddress(string volume) => MovesAlone(volume) || Given.Any(address => address.Volumes.Contains(volume));

    /// <summary>The volume whose owner has a service address; null for any other address.</summary>
    public string? CarrierOf(IPAddress address) => Given.FirstOrDefault(given => given.Address.Equals(address))?.Volumes[0]
        ?? (Record.Find(address) is { } recorded ? Record.CarrierOf(recorded) : null);

    /// <summary>The recorded addresses at which clients find the volume, its own first.</summary>
    public IEnumerable<RecordedAddress> AddressesOf(string volume) => Record.Addresses
        .Where(address => address.Volume is null ? IsAtClusterAddress(volume) : address.Volume == volume)
        .OrderBy(address => address.Volume is null);

    /// <summary>The same with the given addresses.</summary>
    public IEnumerable<IPAddress> ListAll(string volume) => Given.Where(given => given.Volumes.Contains(volume))
        .Select(given => given.Address).Concat(AddressesOf(volume).Select(recorded => recorded.Ip));

    /// <summary>Whether this gateway can hold all recorded addresses of the volume.</summary>
    public bool CanHold(string volume) => AddressesOf(volume).All(address => Sites[address.Ip].Problem is null);

    /// <summary>The recorded addresses that this gateway has a device for, each with the volume that it follows.</summary>
    public IEnumerable<ServiceAddress> Located() =>
        from address in Record.Addresses
        let site = Sites[address.Ip]
        where site.Device is not null
        select new ServiceAddress([Record.CarrierOf(address)], address.Ip, site.Network!.Value.PrefixLength, site.Device!);
}
