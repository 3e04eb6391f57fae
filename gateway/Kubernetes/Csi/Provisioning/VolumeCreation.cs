using Gateway.Administration.Operations.Claims;
using Gateway.Kubernetes.Csi.V1;
using Grpc.Core;

namespace Gateway.Kubernetes.Csi.Provisioning;

/// <summary>CreateVolume. Only its last API call changes anything, so the driver may be killed at any point.</summary>
internal static class VolumeCreation
{
    public static async Task<CreateVolumeResponse> RunAsync(ClaimsClient claims, CreateVolumeRequest request)
    {
        var name = ObjectId.NameFor(request.Name);
        VolumeCapabilities.Require(request.VolumeCapabilities);
        var (range, (volume, settings)) = (SizeRange.Of(request.CapacityRange), ClassParameters.Parse(request.Parameters));
        if (settings.Server is null) throw CsiErrors.Invalid("the parameter server is required: the name or address that nodes mount");
        if (request.MutableParameters.Count > 0) throw CsiErrors.Invalid("mutable parameters are not supported");

        var id = new ObjectId(volume, name);
        settings = WithSource(settings, volume, request.VolumeContentSource);
        var size = (await claims.FindAsync(id))?.Settings.SizeBytes ?? await PlanAsync(claims, id, settings, range);
        if (!range.Contains(size)) throw CsiErrors.Of(StatusCode.AlreadyExists, $"claim '{name}' already exists with {size} bytes");

        var claim = await claims.AddAsync(id, settings with { SizeBytes = size });
        return claim.State == ClaimState.Ready
            ? new CreateVolumeResponse { Volume = VolumeCalls.Describe(volume, claim) }
            : throw CsiErrors.Of(StatusCode.Aborted, $"claim '{name}' is being copied: {claim.UsedFiles} files so far");
    }

    private static ClaimSettings WithSource(ClaimSettings settings, string volume, VolumeContentSource? source)
    {
        return source switch
        {
            null => settings,
            { Volume.VolumeId: { Length: > 0 } id } => settings with { FromClaim = NameOf(ObjectId.OfClaim(id), id) },
            { Snapshot.SnapshotId: { Length: > 0 } id } => settings with { FromSnapshot = NameOf(ObjectId.OfSnapshot(id), id) },
            _ => throw CsiErrors.Invalid("the content source needs the id of a volume or of a snapshot"),
        };

        string NameOf(ObjectId? id, string text) =>
            id is null ? throw OperationException.NotFound("source", text)
            : id.Volume == volume ? id.Name
            : throw CsiErrors.Invalid($"the source is in volume {id.Volume}, and cannot be copied into volume {volume}");
    }

    /// <summary>Checks a new claim, and returns its size.</summary>
    private static async Task<long> PlanAsync(ClaimsClient claims, ObjectId id, ClaimSettings settings, SizeRange range)
    {
        var volumes = await claims.ListVolumesAsync();
        if (!volumes.Contains(id.Volume)) throw CsiErrors.Invalid($"the volume '{id.Volume}' of the StorageClass does not exist");

        await ClaimsClient.RequireFreeElsewhereAsync(volumes, id, claims.GetAsync);
        return range.Choose(settings switch
        {
            { FromClaim: { } claim } => (await claims.GetAsync(id with { Name = claim })).Settings.SizeBytes,
            { FromSnapshot: { } snapshot } => (await claims.GetSnapshotAsync(id with { Name = snapshot })).SizeBytes,
            _ => null,
        });
    }
}
