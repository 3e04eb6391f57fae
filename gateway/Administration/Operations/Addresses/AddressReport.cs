namespace Gateway.Administration.Operations.Addresses;

/// <summary>A service address, as one or more gateways see it.</summary>
/// <param name="Volume">The volume whose own address it is; null for an address of the cluster.</param>
/// <param name="Volumes">The volumes that clients mount at it.</param>
/// <param name="Gateway">The gateway that has it now; null for none.</param>
/// <param name="Connections">The open TCP connections to it.</param>
/// <param name="IsOption">It comes from <c>--address</c>, and not from the control plane.</param>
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
/// <param name="Problem">Why it cannot hold the address; null if it can.</param>
internal sealed record AddressAtGateway(string Name, string? Network, string? Device, string? Problem);

/// <param name="Address">IP or IP/PREFIX.</param>
/// <param name="Volume">Null for an address of the cluster.</param>
/// <param name="Device">Null lets each gateway find it.</param>
internal sealed record NewAddress(string Address, string? Volume = null, string? Device = null);
