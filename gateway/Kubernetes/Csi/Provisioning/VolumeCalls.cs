using Gateway.Administration.Operations.Claims;
using Gateway.Kubernetes.Csi.V1;
using Grpc.Core;

namespace Gateway.Kubernetes.Csi.Provisioning;

/// <summary>The calls for existing claims, and for the space that is left.</summary>
internal static class VolumeCalls
{
    public static Volume Describe(string volume, ClaimReport claim)
    {
        var described = new Volume
        {
            VolumeId = new ObjectId(volume, claim.Name).VolumeId,
            CapacityBytes = claim.Settings.SizeBytes,
            VolumeContext = { ["path"] = claim.MountPath },
            ContentSource = claim.Settings switch
            {
                { FromClaim: { } name } => new() { Volume = new() { VolumeId = new ObjectId(volume, name).VolumeId } },
                { FromSnapshot: { } name } => new() { Snapshot = new() { SnapshotId = new ObjectId(volume, name).SnapshotId } },
                _ => null,
            },
        };
        if (claim.Settings.Server is { } server) described.VolumeContext["server"] = server;
        return described;
    }

    public static async Task<DeleteVolumeResponse> DeleteAsync(ClaimsClient claims, DeleteVolumeRequest request)
    {
        if (ObjectId.OfClaim(CsiErrors.Required(request.VolumeId, "volume_id")) is { } id) await claims.RemoveAsync(id);
        return new DeleteVolumeResponse();
    }

    public static async Task<ControllerExpandVolumeResponse> ExpandAsync(ClaimsClient claims, ControllerExpandVolumeRequest request)
    {
        if (request.CapacityRange is null or { RequiredBytes: 0, LimitBytes: 0 }) throw CsiErrors.Invalid("capacity_range is required");
        if (request.VolumeCapability is { } capability) VolumeCapabilities.Require(capability);

        var (range, id) = (SizeRange.Of(request.CapacityRange), ObjectId.RequireClaim(request.VolumeId, "volume_id"));
        var size = (await claims.GetAsync(id)).Settings.SizeBytes;
        if (size > range.Max) throw CsiErrors.Of(StatusCode.OutOfRange, $"the claim has {size} bytes, and cannot shrink");
        if (size < range.Min) size = (await claims.ExpandAsync(id, range.Min)).Settings.SizeBytes;
        return new ControllerExpandVolumeResponse { CapacityBytes = size };
    }

    public static async Task<ValidateVolumeCapabilitiesResponse> ValidateAsync(
        ClaimsClient claims, ValidateVolumeCapabilitiesRequest request)
    {
        var (problem, id) = (VolumeCapabilities.Problem(request.VolumeCapabilities), ObjectId.RequireClaim(request.VolumeId, "volume_id"));
        var claim = await claims.GetAsync(id);
        if (request.Parameters.Count > 0 && !ClassParameters.Parse(request.Parameters).Describe(id, claim.Settings))
            problem ??= "the claim was created with other parameters";
        if (request.VolumeContext.Count > 0 && Describe(id.Volume, claim).VolumeContext.Except(request.VolumeContext).Any())
            problem ??= "the claim has another volume context";
        if (problem is not null) return new() { Message = problem };

        return new()
        {
            Confirmed = new()
            {
                VolumeCapabilities = { request.VolumeCapabilities },
                VolumeContext = { request.VolumeContext },
                Parameters = { request.Parameters },
            },
        };
    }

    public static async Task<ListVolumesResponse> ListAsync(ClaimsClient claims, ListVolumesRequest request)
    {
        var limit = request.MaxEntries is > 0 and < ClaimOperations.PageMax ? request.MaxEntries + 1 : ClaimOperations.PageMax;
        var (found, next) = await Paging.ReadAsync(request.MaxEntries, request.StartingToken, await claims.ListVolumesAsync(), ReadAsync);
        return new() { Entries = { found.Select(one => new ListVolumesResponse.Types.Entry { Volume = one }) }, NextToken = next };

        async IAsyncEnumerable<(string, Volume)> ReadAsync(string volume, string? after)
        {
            while (after is not null && await claims.ListAsync(volume, after, limit) is { } page)
            {
                foreach (var claim in page.Items.Where(one => one.State == ClaimState.Ready))
                    yield return (claim.Name, Describe(volume, claim));
                after = page.Next;
            }
        }
    }

    public static async Task<GetCapacityResponse> GetCapacityAsync(ClaimsClient claims, GetCapacityRequest request)
    {
        var volume = ClassParameters.Parse(request.Parameters).Volume;

        // A StorageClass has no access mode, so a question about one may leave the mode open.
        var isUsable = request.VolumeCapabilities.All(one => one.Block is null);
        return new() { AvailableCapacity = isUsable && await claims.ListAsync(volume, "", 1) is { } page ? page.AvailableBytes : 0 };
    }
}
