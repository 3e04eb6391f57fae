using System.Net;
using Gateway.Hosting;
using Gateway.Network.Addresses;

namespace Gateway.Administration.Operations.Addresses;

/// <summary>Describes the service addresses as this gateway sees them.</summary>
internal sealed class AddressListing(GatewayParts gateway)
{
    public IEnumerable<AddressReport> List()
    {
        var plan = gateway.Addresses.Plan;
        var volumes = gateway.Volumes.Lifecycles.Select(lifecycle => lifecycle.Volume).ToList();
        return
        [
            .. plan.Record.Addresses.Select(address => Describe(
                address.Ip, address.Volume, [.. volumes.Where(volume => plan.AddressesOf(volume).Contains(address))],
                gateway.Addresses.SiteOf(address.Ip) ?? plan.Sites[address.Ip])),
            .. plan.Given.Select(address => Describe(
                address.Address, address.Volumes[0], address.Volumes,
                new AddressSite(HostAddress.NetworkOf(address.Address, address.PrefixLength), address.Device)) with { IsOption = true }),
        ];
    }

    private AddressReport Describe(IPAddress address, string? volume, IReadOnlyList<string> volumes, AddressSite site)
    {
        var (name, isHere) = (gateway.Options.Name, gateway.Addresses.Held.Any(held => held.Address.Equals(address)));
        return new AddressReport(
            $"{address}", volume, volumes, isHere ? name : null, isHere ? gateway.Addresses.Network.ConnectionsTo(address).Count : 0,
            IsOption: false, [new AddressAtGateway(name, site.Network?.ToString(), site.Device, site.Problem)]);
    }
}
