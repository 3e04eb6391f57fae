using Gateway.Administration.Operations.Claims;
using Gateway.Kubernetes.Csi.V1;
using Google.Protobuf.WellKnownTypes;

namespace Gateway.Kubernetes.Csi.Provisioning;

/// <summary>The calls for snapshots.</summary>
internal static class SnapshotCalls
{
    public static async Task<CreateSnapshotResponse> CreateAsync(ClaimsClient claims, CreateSnapshotRequest request)
    {
        ClassParameters.RequireKnown(request.Parameters);
        var (name, source) = (ObjectId.NameFor(request.Name), ObjectId.RequireClaim(request.SourceVolumeId, "source_volume_id"));
        var id = source with { Name = name };
        await ClaimsClient.RequireFreeElsewhereAsync(await claims.ListVolumesAsync(), id, claims.GetSnapshotAsync);
        return new CreateSnapshotResponse { Snapshot = Describe(id.Volume, await claims.AddSnapshotAsync(id, source.Name)) };
    }

    public static async Task<DeleteSnapshotResponse> DeleteAsync(ClaimsClient claims, DeleteSnapshotRequest request)
    {
        if (ObjectId.OfSnapshot(CsiErrors.Required(request.SnapshotId, "snapshot_id")) is { } id) await claims.RemoveSnapshotAsync(id);
        return new DeleteSnapshotResponse();
    }

    public static async Task<ListSnapshotsResponse> ListAsync(ClaimsClient claims, ListSnapshotsRequest request)
    {
        var only = ObjectId.OfSnapshot(request.SnapshotId) ?? ObjectId.OfClaim(request.SourceVolumeId);
        var volumes = only is null ? await claims.ListVolumesAsync() : [only.Volume];
        var (found, next) = await Paging.ReadAsync(request.MaxEntries, request.StartingToken, volumes, ReadAsync);
        return new() { Entries = { found.Select(one => new ListSnapshotsResponse.Types.Entry { Snapshot = one }) }, NextToken = next };

        async IAsyncEnumerable<(string, Snapshot)> ReadAsync(string volume, string after)
        {
            foreach (var report in (await claims.ListSnapshotsAsync(volume)).Where(one => string.CompareOrdinal(one.Name, after) > 0))
            {
                var snapshot = Describe(volume, report);
                if (Matches(request.SnapshotId, snapshot.SnapshotId) && Matches(request.SourceVolumeId, snapshot.SourceVolumeId))
                    yield return (report.Name, snapshot);
            }
        }

        static bool Matches(string wanted, string id) => wanted.Length == 0 || wanted == id;
    }

    private static Snapshot Describe(string volume, ClaimSnapshotReport snapshot) => new()
    {
        SnapshotId = new ObjectId(volume, snapshot.Name).SnapshotId,
        SourceVolumeId = new ObjectId(volume, snapshot.Claim).VolumeId,
        SizeBytes = snapshot.SizeBytes,
        CreationTime = snapshot.Made.ToTimestamp(),
        ReadyToUse = true,
    };
}
