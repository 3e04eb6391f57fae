using Gateway.FileSystem.Claims;
using Gateway.Hosting;

namespace Gateway.Administration.Operations.Claims;

/// <summary>Manages the snapshots of claims in volumes that this gateway serves.</summary>
internal sealed class ClaimSnapshotOperations(GatewayParts gateway)
{
    private readonly OwnedClaims _owned = new(gateway);

    /// <summary>In the order of their names.</summary>
    public Task<List<ClaimSnapshotReport>> ListAsync(string volume, CancellationToken cancellation) =>
        _owned.ReadAsync(volume, tree => tree.Claims.Table.ListSnapshots().ConvertAll(ClaimSnapshotReport.Of), cancellation);

    public async Task<ClaimSnapshotReport> GetAsync(string volume, string name, CancellationToken cancellation) =>
        await _owned.ReadAsync(volume, tree => tree.Claims.Table.FindSnapshot(ClaimName.Require(name)), cancellation) is { } snapshot
            ? ClaimSnapshotReport.Of(snapshot)
            : throw OperationException.NotFound("claim snapshot", name);

    public async Task<ClaimSnapshotReport> AddAsync(string volume, string name, string claim, CancellationToken cancellation)
    {
        var claims = await _owned.FindAsync(volume, name, cancellation);
        if (!await _owned.TryAsync(patience => claims.Snapshots.AddAsync(name, ClaimName.Require(claim), patience)))
            throw OwnedClaims.Busy();
        return await GetAsync(volume, name, cancellation);
    }

    public async Task RemoveAsync(string volume, string name, CancellationToken cancellation)
    {
        await GetAsync(volume, name, cancellation);
        var claims = await _owned.FindAsync(volume, name, cancellation);
        if (!await _owned.TryAsync(patience => claims.Snapshots.RemoveAsync(name, patience))) throw OwnedClaims.Busy();
    }
}
