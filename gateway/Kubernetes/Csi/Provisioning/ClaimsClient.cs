using Gateway.Administration.Api.Resources;
using Gateway.Administration.Operations.Claims;

namespace Gateway.Kubernetes.Csi.Provisioning;

/// <summary>The API calls for claims and their snapshots, on behalf of one CSI call.</summary>
internal sealed class ClaimsClient(DriverClient api, CancellationToken cancellation)
{
    public Task<List<string>> ListVolumesAsync() => AskAsync<List<string>>($"GET claim-volumes");

    /// <summary>Null if the volume does not exist.</summary>
    public Task<ClaimPage?> ListAsync(string volume, string after, int limit) =>
        UnlessMissingAsync<ClaimPage>($"GET volumes/{volume}/claims?cursor={after}&limit={limit}");

    public Task<ClaimReport?> FindAsync(ObjectId id) => UnlessMissingAsync<ClaimReport>($"GET volumes/{id.Volume}/claims/{id.Name}");

    public Task<ClaimReport> GetAsync(ObjectId id) => AskAsync<ClaimReport>($"GET volumes/{id.Volume}/claims/{id.Name}");

    public Task<ClaimReport> AddAsync(ObjectId id, ClaimSettings settings) =>
        AskAsync<ClaimReport>($"PUT volumes/{id.Volume}/claims/{id.Name}", settings);

    public Task<ClaimReport> ExpandAsync(ObjectId id, long sizeBytes) =>
        AskAsync<ClaimReport>($"PATCH volumes/{id.Volume}/claims/{id.Name}", new ClaimChange(sizeBytes));

    public Task RemoveAsync(ObjectId id) => DeleteAsync($"DELETE volumes/{id.Volume}/claims/{id.Name}");

    public async Task<List<ClaimSnapshotReport>> ListSnapshotsAsync(string volume) =>
        await UnlessMissingAsync<List<ClaimSnapshotReport>>($"GET volumes/{volume}/claim-snapshots") ?? [];

    public Task<ClaimSnapshotReport> GetSnapshotAsync(ObjectId id) =>
        AskAsync<ClaimSnapshotReport>($"GET volumes/{id.Volume}/claim-snapshots/{id.Name}");

    public Task<ClaimSnapshotReport> AddSnapshotAsync(ObjectId id, string claim) =>
        AskAsync<ClaimSnapshotReport>($"PUT volumes/{id.Volume}/claim-snapshots/{id.Name}", new NewClaimSnapshot(claim));

    public Task RemoveSnapshotAsync(ObjectId id) => DeleteAsync($"DELETE volumes/{id.Volume}/claim-snapshots/{id.Name}");

    /// <summary>Names are unique for the whole driver, but a gateway checks only one volume.</summary>
    /// <param name="get">Fails with NotFound if the name is free.</param>
    public static async Task RequireFreeElsewhereAsync(IEnumerable<string> volumes, ObjectId id, Func<ObjectId, Task> get)
    {
        foreach (var other in volumes.Where(volume => volume != id.Volume))
        {
            try
            {
                await get(id with { Volume = other });
            }
            catch (OperationException error) when (error.Code is ErrorCode.NotFound or ErrorCode.Unavailable)
            {
                // A volume that is down must not stop the work in all others.
                continue;
            }

            throw new OperationException(ErrorCode.AlreadyExists, $"'{id.Name}' already exists in volume {other}");
        }
    }

    private Task<T> AskAsync<T>(FormattableString operation, object? body = null) => api.AskAsync<T>(operation, body, cancellation);

    private async Task<T?> UnlessMissingAsync<T>(FormattableString operation)
        where T : class
    {
        try
        {
            return await AskAsync<T>(operation);
        }
        catch (OperationException error) when (error.Code == ErrorCode.NotFound)
        {
            return null;
        }
    }

    private async Task DeleteAsync(FormattableString operation)
    {
        try
        {
            await api.SendAsync(operation, null, cancellation);
        }
        catch (OperationException error) when (error.Code == ErrorCode.NotFound)
        {
            // An earlier attempt has deleted it.
        }
    }
}
