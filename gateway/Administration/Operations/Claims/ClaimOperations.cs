using Gateway.FileSystem.Claims;
using Gateway.FileSystem.Tables;
using Gateway.Hosting;

namespace Gateway.Administration.Operations.Claims;

/// <summary>Manages the claims of volumes that this gateway serves, and their snapshots (ADR 48).</summary>
internal sealed class ClaimOperations(GatewayParts gateway)
{
    public const int PageMax = 1000;

    /// <summary>An older gateway would neither serve claims nor protect their directories.</summary>
    private static readonly FormatNeed Need = new("a claim", 5);

    private readonly OwnedClaims _owned = new(gateway);

    /// <param name="after">The last name of the page before; empty for the first page.</param>
    public Task<ClaimPage> ListAsync(string volume, string after, int limit, CancellationToken cancellation) => _owned.ReadAsync(
        volume,
        tree =>
        {
            var found = tree.Claims.Table.List(after.Length == 0 ? after : ClaimName.Require(after), limit + 1);
            var items = found.Take(limit).Select(one => ClaimReport.Of(volume, one.Claim, one.Account)).ToList();
            return new ClaimPage(items, found.Count > limit ? items[^1].Name : null, tree.Store.ShownSpace.AvailableBytes);
        },
        cancellation);

    public async Task<ClaimReport> GetAsync(string volume, string name, CancellationToken cancellation) =>
        await _owned.ReadAsync(volume, tree => tree.Claims.Table.Find(ClaimName.Require(name)), cancellation) is ({ } claim, var account)
            ? ClaimReport.Of(volume, claim, account)
            : throw OperationException.NotFound("claim", name);

    /// <summary>A long copy goes on in the background. Repeat the call until the claim is ready.</summary>
    public async Task<ClaimReport> AddAsync(string volume, string name, ClaimSettings settings, CancellationToken cancellation)
    {
        var (claims, terms) = (await _owned.FindAsync(volume, name, cancellation), settings.ToTerms());
        if (claims.Table.Top == 0)
        {
            await gateway.Formats.RequireAsync(Need, cancellation);
            await gateway.Formats.RaiseAsync(gateway.Control, Need, cancellation);
        }

        var limits = new QuotaLimits(HardBytes: settings.SizeBytes, HardFiles: settings.MaxFiles);
        var isDone = await _owned.TryAsync(patience => claims.AddAsync(name, limits, terms, patience));
        if (!isDone && claims.Table.Find(name).Claim?.Terms != terms) throw OwnedClaims.Busy();
        return await GetAsync(volume, name, cancellation);
    }

    public async Task<ClaimReport> SetAsync(string volume, string name, ClaimChange change, CancellationToken cancellation)
    {
        change.Check();
        await (await _owned.FindAsync(volume, name, cancellation)).ResizeAsync(name, change.SizeBytes, change.MaxFiles);
        return await GetAsync(volume, name, cancellation);
    }

    public async Task<ClaimRemoved> RemoveAsync(string volume, string name, CancellationToken cancellation)
    {
        var (claims, archive) = (await _owned.FindAsync(volume, name, cancellation), default(string));
        return await _owned.TryAsync(async patience => archive = await claims.RemoveAsync(name, patience))
            ? new(archive)
            : throw OwnedClaims.Busy();
    }

    /// <summary>In the order of their names.</summary>
    public Task<List<ClaimSnapshotReport>> ListSnapshotsAsync(string volume, CancellationToken cancellation) =>
        _owned.ReadAsync(volume, tree => tree.Claims.Table.ListSnapshots().ConvertAll(ClaimSnapshotReport.Of), cancellation);

    public async Task<ClaimSnapshotReport> GetSnapshotAsync(string volume, string name, CancellationToken cancellation) =>
        await _owned.ReadAsync(volume, tree => tree.Claims.Table.FindSnapshot(ClaimName.Require(name)), cancellation) is { } snapshot
            ? ClaimSnapshotReport.Of(snapshot)
            : throw OperationException.NotFound("claim snapshot", name);

    public async Task<ClaimSnapshotReport> AddSnapshotAsync(string volume, string name, string claim, CancellationToken cancellation)
    {
        var claims = await _owned.FindAsync(volume, name, cancellation);
        if (!await _owned.TryAsync(patience => claims.Snapshots.AddAsync(name, ClaimName.Require(claim), patience)))
            throw OwnedClaims.Busy();
        return await GetSnapshotAsync(volume, name, cancellation);
    }

    public async Task RemoveSnapshotAsync(string volume, string name, CancellationToken cancellation)
    {
        await GetSnapshotAsync(volume, name, cancellation);
        var claims = await _owned.FindAsync(volume, name, cancellation);
        if (!await _owned.TryAsync(patience => claims.Snapshots.RemoveAsync(name, patience))) throw OwnedClaims.Busy();
    }
}
