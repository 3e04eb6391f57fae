using System.Net;
using Gateway.Administration.Api.Transport;
using Gateway.Administration.Operations.Addresses;
using Gateway.Identity.Users;

namespace Gateway.Administration.Api.Resources;

/// <summary>Service addresses.</summary>
internal static class AddressRoutes
{
    /// <summary>How long a new address is waited for. It has no gateway while its volume has none.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan LookAgain = TimeSpan.FromMilliseconds(200);

    public static IEnumerable<Route> All =>
    [
        new Route("GET addresses", Role.Viewer, "address list", "List the service addresses, and where they are").Answers(ListAsync),
        new Route("POST addresses", Role.Administrator, "address add", "Add a service address")
            .Answers<NewAddress, AddressReport>(AddAsync),
        new Route("DELETE addresses/{address}?confirmed", Role.Administrator, "address remove", "Remove a service address")
            .Does(RemoveAsync),
    ];

    private static async Task<Gathered<AddressReport>> ListAsync(ApiCall call) =>
        (await call.Api.Peers.GatherAsync(call, "addresses", call.Operations.Addresses.List())).Arrange(AddressReport.Merge);

    private static AddressReport? Find(Gathered<AddressReport> all, IPAddress address) =>
        all.Items.FirstOrDefault(report => report.Address == $"{address}");

    private static async Task<AddressReport> AddAsync(ApiCall call, NewAddress asked)
    {
        call.Subject = asked.Volume is null ? asked.Address : $"{asked.Address} for volume {asked.Volume}";
        var address = await call.Operations.Addresses.AddAsync(asked, call.Aborted);
        var (time, began) = (call.Gateway.Time, call.Gateway.Time.GetTimestamp());
        AddressReport? report;
        do
        {
            await Task.Delay(LookAgain, time, call.Aborted);
            report = Find(await ListAsync(call), address);
        }
        while (report?.Gateway is null && time.GetElapsedTime(began) < Patience);

        return report ?? new AddressReport($"{address}", asked.Volume, [], null, 0, IsOption: false, []);
    }

    private static async Task RemoveAsync(ApiCall call)
    {
        var address = AddressOperations.Parse(call["address"]);
        if (!call.Read("confirmed", false) && DescribeUse(await ListAsync(call), address) is { } use)
            throw OperationException.Conflict(use, "confirm to remove it anyway");

        await call.Operations.Addresses.RemoveAsync(address, call.Aborted);
    }

    /// <summary>Why the removal of an address needs a confirmation; null if no client uses it.</summary>
    public static string? DescribeUse(Gathered<AddressReport> all, IPAddress address) => Find(all, address) switch
    {
        { IsOption: true } => null,
        { Connections: > 0 and var count } => $"{address} is in use, with {count} {(count == 1 ? "connection" : "connections")}",
        { Gateway: null } when all.Silent.Count > 0 => $"{address} may be in use: no response from {string.Join(", ", all.Silent)}",
        _ => null,
    };
}
