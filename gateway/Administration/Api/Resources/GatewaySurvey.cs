using Gateway.Administration.Api.Access;
using Gateway.Administration.Operations.Machines;
using Gateway.Cluster.Reports;
using Gateway.Identity.Users;
using Microsoft.AspNetCore.Http;

namespace Gateway.Administration.Api.Resources;

/// <summary>Asks all gateways for their status, before a decision about machines.</summary>
internal static class GatewaySurvey
{
    public static async Task<GatewayReports> GatherAsync(ApiCall call) => ClusterRoutes.Merge((await ClusterRoutes.ListAsync(call)).Items);

    /// <summary>The volumes as their owners see them, for a <c>join</c>, which is no request of the API.</summary>
    public static async Task<IReadOnlyList<VolumeReport>> ReadVolumesAsync(ApiParts api, CancellationToken cancellation)
    {
        var http = new DefaultHttpContext { RequestAborted = cancellation };
        return (await GatherAsync(new ApiCall(http, new(IdentityKind.Machine, "join", Role.Viewer), api))).Volumes;
    }
}
