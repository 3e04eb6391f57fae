namespace Gateway.Administration.Operations.Addresses;

/// <summary>A service address, as one or more gateways see it.</summary>
/// <param name="Address">The IP address.</param>
/// <param name="Volume">The volume whose own address it is. Null for an address of the cluster.</param>
/// <param name="Volumes">The volumes that clients mount at the address.</param>
/// <param name="Gateway">The gateway that has the address now. Null if none has.</param>
/// <param name="Connections">The open TCP connections to the address.</param>
/// <param name="IsOption">It is set by <c>--address</c>, and cannot be removed through the API.</param>
/// <param name="Gateways">What each gateway that responded does with the address.</param>
internal sealed record AddressReport(
    string Address, string? Volume, IReadOnlyList<string> Volumes, string? Gateway, int Connections, bool IsOption,
    IReadOnlyList<AddressAtGateway> Gateways)
{
    /// <summary>Combines the reports of several gateways into one for each address.</summary>
    public static IEnumerable<AddressReport> Merge(IEnumerable<AddressReport> reports) =>
        from report in reports
        group report by report.Address into same
        select (same.FirstOrDefault(one => one.Gateway is not null) ?? same.First()) with
        {
            Gateways = [.. same.SelectMany(one => one.Gateways).OrderBy(gateway => gateway.Name, StringComparer.Ordinal)],
        };
}

/// <summary>Where a gateway puts an address when it has it.</summary>
/// <param name="Name">The name of the gateway.</param>
/// <param name="Network">The address's network at this gateway, such as 10.0.0.0/24. Null if it cannot hold the address.</param>
/// <param name="Device">The network device that gets the address. Null if the gateway cannot hold it.</param>
/// <param name="Problem">Why the gateway cannot hold the address. Null if it can.</param>
internal sealed record AddressAtGateway(string Name, string? Network, string? Device, string? Problem);

/// <param name="Address">An unused IP address in a network of the gateways. A prefix such as /24 may follow.</param>
/// <param name="Volume">The volume that gets the address for itself. Null for an address of the cluster.</param>
/// <param name="Device">The network device to prefer, if several are in the address's network. Null lets each gateway find it.</param>
internal sealed record NewAddress(string Address, string? Volume = null, string? Device = null);
