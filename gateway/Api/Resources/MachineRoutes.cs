using Gateway.Admin;
using Gateway.Users;

namespace Gateway.Api.Resources;

/// <summary>The machines of a cluster that was built with <c>invite</c> and <c>join</c>.</summary>
internal static class MachineRoutes
{
    public static IEnumerable<Route> All =>
    [
        new Route("GET machines", Role.Viewer, "machine list", "List the machines, and say which failures the cluster tolerates")
            .Answers(ListAsync),
        new Route("GET machines/{name}/removal", Role.Viewer, "machine remove", "Say what a removal would do, or fail as it would")
            .Answers(async call => await call.Operations.Machines.PlanRemovalAsync(call["name"], await VolumesAsync(call), call.Aborted)),
        new Route("DELETE machines/{name}", Role.Administrator, "machine remove", "Begin to remove a machine")
            .Does(async call => await call.Operations.Machines.RemoveAsync(call["name"], await VolumesAsync(call), call.Aborted)),
        new Route("PUT machines/{name}/maintenance", Role.Administrator, "machine maintenance", "Begin or end the maintenance of a machine")
            .Does<Maintenance>(SetMaintenanceAsync),
    ];

    public static async Task<MachineList> ListAsync(ApiCall call) => call.Operations.Machines.List(await VolumesAsync(call));

    private static async Task<IReadOnlyList<VolumeReport>> VolumesAsync(ApiCall call) => (await ClusterRoutes.SurveyAsync(call)).Volumes;

    private static async Task SetMaintenanceAsync(ApiCall call, Maintenance maintenance)
    {
        call.Subject = maintenance.On ? "on" : "off";
        await call.Operations.Machines.SetMaintenanceAsync(call["name"], maintenance.On, await VolumesAsync(call), call.Aborted);
    }
}

internal sealed record Maintenance(bool On);
