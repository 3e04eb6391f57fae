using Gateway.Cluster.Records;
using Gateway.Identity.Users;

namespace Gateway.Administration.Api.Resources;

/// <summary>The machines that may mount claims, and what else the CSI driver needs of the whole cluster.</summary>
internal static class ClaimAccessRoutes
{
    private static readonly TimeSpan OwnerPatience = TimeSpan.FromSeconds(10);

    public static IEnumerable<Route> All =>
    [
        new Route("GET claim-volumes", Role.Viewer, "csi controller", "List the names of the volumes, each of which can have claims")
            .ForDriver().Answers(call => call.Operations.ClaimAccess.ListVolumesAsync(call.Aborted)),
        new Route("GET claim-machines", Role.Viewer, "claim machine list", "List the machines that may mount claims")
            .ForDriver().Answers(call => call.Operations.ClaimAccess.ListAsync(call.Aborted)),
        new Route("PUT claim-machines/{name}", Role.Administrator, "claim machine set", "Let a machine mount all claims, as root")
            .ForDriver().Does<ClaimMachineSettings>(PutAsync),
        new Route("DELETE claim-machines/{name}", Role.Administrator, "claim machine remove", "Refuse a machine, then release its locks")
            .ForDriver().Does(call =>
                call.Operations.ClaimAccess.RemoveAsync(call["name"], volume => ReleaseAtOwnerAsync(call, volume), call.Aborted)),
        new Route(
                "DELETE volumes/{volume}/claim-machines/{name}/locks", Role.Administrator, "claim machine remove",
                "Release the locks of a machine that is being removed. Gateways ask this of each other")
            .ForDriver().AtOwner()
            .Does(call => call.Operations.ClaimAccess.ReleaseLocksAsync(call.RequireServedVolume(), call["name"], call.Aborted)),
        new Route("DELETE csi-tokens", Role.Administrator, "csi invalidate", "Revoke all tokens that the CSI driver has now")
            .Does(call => call.Operations.ClaimAccess.RevokeAsync(call.Aborted)),
    ];

    private static async Task PutAsync(ApiCall call, ClaimMachineSettings wanted)
    {
        await call.Operations.ClaimAccess.PutAsync(new ClaimMachine(call["name"], wanted.HostName, wanted.Addresses), call.Aborted);
        call.Subject = string.Join(", ", wanted.Addresses);
    }

    private static async Task ReleaseAtOwnerAsync(ApiCall call, string volume)
    {
        if (call.Gateway.Server.Find(volume) is not null)
        {
            await call.Operations.ClaimAccess.ReleaseLocksAsync(volume, call["name"], call.Aborted);
            return;
        }

        var owner = call.Gateway.Volumes.Find(volume)?.Status.Owner;
        if (!await call.Api.Peers.TryDeleteAsync(call, owner, $"volumes/{volume}/claim-machines/{call["name"]}/locks", OwnerPatience))
            throw new ApiException(503, $"the locks in volume {volume} are not released yet: its owner does not respond", "try again");
    }
}

/// <param name="HostName">The name under which it takes NLM locks: exactly what <c>uname -n</c> prints.</param>
/// <param name="Addresses">1 to 32 IP addresses, without prefixes.</param>
internal sealed record ClaimMachineSettings(string HostName, IReadOnlyList<string> Addresses);
