using Gateway.Administration.Operations.Claims;
using Gateway.Kubernetes.Csi.V1;

namespace Gateway.Kubernetes.Csi.Provisioning;

/// <summary>ListVolumes and GetCapacity.</summary>
internal static class VolumeListing
{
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
                    yield return (claim.Name, VolumeCalls.Describe(volume, claim));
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
