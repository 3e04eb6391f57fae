using Gateway.Administration.Operations.Machines;
using Gateway.Cluster.Reports;
using Gateway.Identity.Users;
using static Gateway.Administration.Api.Resources.GatewaySurvey;

namespace Gateway.Administration.Api.Resources;

/// <summary>The machines of a cluster that was built with <c>invite</c> and <c>join</c>.</summary>
internal static class MachineRoutes
{
    /// <summary>The owner waits for the other gateways and for etcd in turn.</summary>
    private static readonly TimeSpan OwnerPatience = TimeSpan.FromSeconds(5);

    public static IEnumerable<Route> All =>
    [
        new Route("GET machines", Role.Viewer, "machine list", "List the machines, and say which failures the cluster tolerates")
            .Answers(ListAsync),
        new Route("GET machines/{name}/removal", Role.Viewer, "machine remove", "Say what a removal would do, or fail as it would")
            .Answers(call => call.Operations.Machines.PlanRemovalAsync(call["name"], () => GatherAsync(call), call.Aborted)),
        new Route("DELETE machines/{name}", Role.Administrator, "machine remove", "Begin to remove a machine")
            .Does(call => call.Operations.Machines.RemoveAsync(call["name"], () => GatherAsync(call), call.Aborted)),
        new Route("PUT machines/{name}/maintenance", Role.Administrator, "machine maintenance", "Begin or end the maintenance of a machine")
            .Does<Maintenance>(SetMaintenanceAsync),
    ];

    public static async Task<MachineList> ListAsync(ApiCall call)
    {
        // Only the requests for "gateways" must not be passed on. They ask nobody else, so this cannot loop.
        var reports = await GatherAsync(new ApiCall(call.Http, call.Identity with { IsForwarded = false }, call.Api));
        return (call.Identity.IsForwarded ? null : await AskOwnerAsync(call, reports))
            ?? await call.Operations.Machines.ListAsync(reports, call.Aborted);
    }

    /// <summary>A gateway that cannot reach a running one knows less than an owner may, and shows the owner's answer.</summary>
    /// <returns>Null if this gateway's own answer is as good.</returns>
    private static async Task<MachineList?> AskOwnerAsync(ApiCall call, GatewayReports reports)
    {
        var own = call.Gateway.Options.Name;
        var owner = reports.Volumes.FirstOrDefault(volume => volume.Role == "owner")?.Gateway;
        var isPartial = call.Gateway.Gateways.Others.Any(other => other.GoneSince is null && !reports.Statuses.ContainsKey(other.Name));
        if (!isPartial || owner == own || call.Gateway.Machines.View.Machines.Count == 0) return null;

        // An earlier version answers without asking the standbys.
        return await call.Api.Peers.TryAskAsync<MachineList>(call, owner, "machines", OwnerPatience) is { Vital: not null } list
            ? list with { Machines = [.. list.Machines.Select(machine => machine with { IsReporting = machine.Name == own })] }
            : null;
    }

    private static Task SetMaintenanceAsync(ApiCall call, Maintenance maintenance)
    {
        call.Subject = maintenance.On ? "on" : "off";
        return maintenance.On
            ? call.Operations.Machines.BeginMaintenanceAsync(call["name"], () => GatherAsync(call), call.Aborted)
            : call.Operations.Machines.EndMaintenanceAsync(call["name"], call.Aborted);
    }
}

/// <param name="On">True begins the maintenance, and false ends it.</param>
internal sealed record Maintenance(bool On);
