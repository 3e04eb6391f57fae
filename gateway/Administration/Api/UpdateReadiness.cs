using Gateway.Administration.Api.Access;
using Gateway.Administration.Api.Resources;
using Gateway.Cluster.Reports;
using Gateway.Identity.Users;
using Gateway.Network.Addresses;
using Microsoft.AspNetCore.Http;

namespace Gateway.Administration.Api;

/// <summary>Tells a rolling update when it may stop the next gateway or node. Any thread.</summary>
internal sealed class UpdateReadiness(ApiParts api)
{
    private volatile bool _hasCaughtUp;

    /// <summary>A node that no volume uses has caught up. None has while a volume is without an owner, who alone would know.</summary>
    /// <param name="volumes">As their owners see them.</param>
    public static bool IsCaughtUp(string node, IReadOnlyList<VolumeReport> volumes) => volumes.Count > 0 && volumes.All(volume =>
        volume is { Role: "owner", State: "serving" } && volume.Nodes.Where(one => one.Id == node).All(one =>
            one is { State: "up" or "full", OwedSlices: 0, IsUnchecked: false } && !volume.Lags(one)));

    /// <inheritdoc cref="ReadinessEndpoint.IsCaughtUp"/>
    public async Task<bool> IsCaughtUpAsync(string? node, HttpContext http)
    {
        if (node is null) return HasCaughtUp();

        var viewer = new ApiCall(http, new ApiIdentity(IdentityKind.Machine, "readiness", Role.Viewer), api);
        return IsCaughtUp(node, (await ClusterRoutes.SurveyAsync(viewer)).Volumes);
    }

    // It stays true, because the console must remain in its Service when a volume is in trouble.
    private bool HasCaughtUp()
    {
        var volumes = api.Gateway.Volumes;
        return _hasCaughtUp = _hasCaughtUp
            || (volumes.Lifecycles.Any() && volumes.Statuses.All(status => volumes.Find(status.Volume) is { IsCaughtUp: true }));
    }
}
