using System.Net;
using Gateway.Cluster.Records;
using Gateway.Hosting;
using Gateway.Network.Addresses;
using Gateway.Network.Sockets;

namespace Gateway.Administration.Operations.Addresses;

/// <summary>Checks a new service address against this gateway's host, the other machines of the cluster, and the network.</summary>
internal sealed class AddressCheck(GatewayParts gateway)
{
    private const string ChooseAnother = "choose an unused address of the same network";

    /// <exception cref="OperationException">The address cannot be used.</exception>
    /// <exception cref="IOException">The host's network cannot be examined.</exception>
    public async Task RequireUsableAsync(RecordedAddress address, CancellationToken cancellation)
    {
        var (network, ip) = (gateway.Addresses.Network, address.Ip);
        var facts = new HostFacts(gateway.Options.Listen, network.ListAddresses(), network.Lack);

        // In a cloud, advice about the process would only lead to the next refusal.
        var device = Require((facts with { Listen = IPAddress.IPv6Any, Lack = null }).Locate(address));
        if (address.Device is { } asked && asked != device)
            throw OperationException.Conflict($"the network of {ip} is on {device}, not on '{asked}'", "leave the device out");
        if (network.FindCloud(device) is { } cloud)
            throw OperationException.Conflict($"{cloud} ignores addresses that a machine adds itself", HostFacts.CloudAdvice);

        Require(facts.Locate(address));
        if (await FindMachineAsync(ip, cancellation) is { } machine)
            throw OperationException.Conflict($"{ip} is the address of {machine}", ChooseAnother);
        if (await network.ProbeAsync(ip, device) is { } host)
        {
            var hardware = host.Length == 0 ? "" : $" ({string.Join(':', host.Select(part => Convert.ToHexStringLower([part])))})";
            throw OperationException.Conflict($"{ip} is in use: another host answers for it on {device}{hardware}", ChooseAnother);
        }
    }

    private string Require(AddressSite site) => site.Device ?? throw OperationException.Conflict(
        gateway.Options.Id is { } id ? $"gateway {id}: {site.Problem}" : site.Problem!, site.Advice);

    // A machine that is offline answers no probe.
    private async Task<string?> FindMachineAsync(IPAddress address, CancellationToken cancellation)
    {
        if (gateway.Gateways.Others.FirstOrDefault(other => IsAt(other.Record.Address)) is { } known) return $"gateway {known.Name}";

        var nodes = (await gateway.Control.ListAsync(NodeRecord.Prefix, cancellation)).Values;
        return nodes.Where(node => IsAt(NodeRegistry.Read(node.Key, node.Value).Address))
            .Select(node => $"node {node.Key[NodeRecord.Prefix.Length..]}").FirstOrDefault();

        bool IsAt(string place) =>
            HostPort.TryParse(place, out var found) && IPAddress.TryParse(found.Host, out var host) && host.Equals(address);
    }
}
