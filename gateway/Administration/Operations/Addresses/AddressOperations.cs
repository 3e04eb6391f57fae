using System.Globalization;
using System.Net;
using Gateway.Cluster.Records;
using Gateway.Hosting;
using Gateway.Network.Addresses;
using Gateway.Settings;

namespace Gateway.Administration.Operations.Addresses;

/// <summary>Adds, lists and removes service addresses.</summary>
internal sealed class AddressOperations(GatewayParts gateway)
{
    private static readonly FormatNeed Need = new("a service address in the control plane", 4);

    private readonly AddressRecords _records = new(gateway.Control);

    /// <exception cref="OperationException">The text is not an IP address.</exception>
    public static IPAddress Parse(string text) =>
        SettingParsers.Address(text, out var address) ? address : throw OperationException.Invalid($"'{text}' is not a valid IP address");

    /// <summary>Checks the address at this gateway and on its network, and records it. The gateways follow a moment later.</summary>
    public async Task<IPAddress> AddAsync(NewAddress asked, CancellationToken cancellation)
    {
        var address = Read(asked);
        if (address.Volume is { } volume) await gateway.Volumes.RequireAsync(volume, cancellation);
        RequireNew(await _records.ReadAsync(cancellation), address.Ip);
        await gateway.Formats.RequireAsync(Need, cancellation);
        await new AddressCheck(gateway).RequireUsableAsync(address, cancellation);
        await _records.ChangeAsync(
            (record, volumes) =>
            {
                RequireNew(record, address.Ip);
                if (address.Volume is { } own && !volumes.Contains(own)) throw OperationException.NotFound("volume", own);
                return record with { Addresses = record.Addresses.Add(address) };
            },
            cancellation);
        return address.Ip;
    }

    public Task RemoveAsync(IPAddress address, CancellationToken cancellation) => _records.ChangeAsync(
        (record, _) => record.Find(address) is { } found
            ? record with { Addresses = record.Addresses.Remove(found) }
            : throw (IsOption(address)
                ? OperationException.Conflict($"{address} is set by --address", "remove it there, and restart the gateways")
                : OperationException.NotFound("address", $"{address}")),
        cancellation);

    /// <summary>Describes the service addresses as this gateway sees them.</summary>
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

    private static RecordedAddress Read(NewAddress asked)
    {
        var parts = asked.Address.Split('/', 2);
        int? prefix = parts.Length == 1 ? null
            : int.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out var bits) ? bits
            : throw OperationException.Invalid($"'{parts[1]}' is not a valid prefix length");
        var address = new RecordedAddress($"{Parse(parts[0])}", asked.Volume, prefix, asked.Device);
        return AddressRecords.FindProblem(address) is { } problem ? throw OperationException.Invalid(problem) : address;
    }

    private bool IsOption(IPAddress address) => gateway.Addresses.Plan.Given.Any(given => given.Address.Equals(address));

    private void RequireNew(ServiceAddressRecord record, IPAddress address)
    {
        if (record.Find(address) is not null || IsOption(address)) throw OperationException.AlreadyExists("address", $"{address}");
        if (record.Addresses.Count >= ServiceAddressRecord.AddressesMax)
            throw OperationException.LimitExceeded(ServiceAddressRecord.AddressesMax, "addresses");
    }

    private AddressReport Describe(IPAddress address, string? volume, IReadOnlyList<string> volumes, AddressSite site)
    {
        var (name, isHere) = (gateway.Options.Name, gateway.Addresses.Held.Any(held => held.Address.Equals(address)));
        return new AddressReport(
            $"{address}", volume, volumes, isHere ? name : null, isHere ? gateway.Addresses.Network.ConnectionsTo(address).Count : 0,
            IsOption: false, [new AddressAtGateway(name, site.Network?.ToString(), site.Device, site.Problem)]);
    }
}
