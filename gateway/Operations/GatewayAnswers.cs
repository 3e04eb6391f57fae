using Gateway.Admin;
using Gateway.Cluster;
using Gateway.Hosting;
using Gateway.Replication.Links;
using Gateway.Replication.Owner;
using Gateway.Replication.Owner.Upkeep;
using Gateway.Users;

namespace Gateway.Operations;

/// <summary>Answers the administration: the status of volumes and clients, rates, and changes.</summary>
internal sealed class GatewayAnswers(
    ClusterSecret secret,
    LinkTrust trust,
    GatewayVolumes volumes,
    FileServer server,
    UserDirectory users,
    NodeRegistry nodes,
    TimeProvider time)
    : AdminEndpoint.IAnswers, IDisposable
{
    private readonly long _began = time.GetTimestamp();
    private readonly SealedUserRequests _users = new(users, new AdminSeal(secret), time);
    private readonly NodeAdministration _nodes = new(
        new AdminSeal(secret), nodes,
        name => volumes.Find(name)?.Owned is { } owned ? owned.ChangeMembersAsync : null, time);

    private readonly VolumeAdministration _volumes = new(new AdminSeal(secret), volumes, server, time);

    private readonly HealAnswers _heal = new(volumes, server);

    private readonly RateWindow _rates = new(time, () => Count(server, volumes));

    public NodeAdministration Nodes => _nodes;

    public VolumeAdministration Volumes => _volumes;

    public IReadOnlyList<CertificateReport> ListCertificates() => CertificateReport.Of(trust, time.GetUtcNow());

    public StatusReport Status() => new()
    {
        ClusterId = secret.Cluster.ToString(),
        UptimeSeconds = Math.Round(time.GetElapsedTime(_began).TotalSeconds, 1),
        Volumes = [.. volumes.Statuses.Select(status => status.ToReport() with
        {
            Address = volumes.Places.Of(status)?.ToString(),
            Exports = server.PathsOf(status.Volume),
        })],
        Clients = new ClientsReport
        {
            Connections = server.Protocols?.OpenConnections ?? 0,
            Mounts = [.. (server.Protocols?.Mount.Mounts.ToList() ?? []).Select(mount => $"{mount.Host}:{mount.Path}")],
        },
        Rates = _rates.Read(),
        ResidentBytes = Environment.WorkingSet,
        Certificates = ListCertificates(),
    };

    public async Task<VerifyReport?> VerifyAsync(string? path, CancellationToken cancellation)
    {
        if (path is not null) return await VerifyPathAsync(path, cancellation);

        var reports = new List<VerifyReport>();
        foreach (var (volume, lifecycle) in volumes.Lifecycles)
        {
            if (lifecycle.Owned is not null) reports.Add(await VerifyVolumeAsync(volume, cancellation));
        }

        return reports.Count > 0 ? VerifyReport.Sum(reports) : throw OtherOwner.Of(volumes.Statuses);
    }

    /// <exception cref="StartException">Another gateway owns the volume.</exception>
    public async Task<VerifyReport> VerifyVolumeAsync(string volume, CancellationToken cancellation)
    {
        var owned = volumes.Find(volume)?.Owned ?? throw OtherOwner.Of(volume, volumes.Find(volume)?.Status);
        var report = Report(await owned.VerifyAsync(null, cancellation));
        var miscounts = (server.Find(volume)?.Quotas.Verify(cancellation) ?? [])
            .ConvertAll(problem => new DifferenceReport("", $"quotas of {volume}", problem));
        return report with { Clean = report.Clean && miscounts.Count == 0, Differences = [.. report.Differences, .. miscounts] };
    }

    public Task<HealReport> HealVolumeAsync(string volume, bool now, CancellationToken cancellation) =>
        _heal.AnswerForVolumeAsync(volume, now, cancellation);

    public Task<HealReport?> HealAsync(string? path, bool now, CancellationToken cancellation) =>
        _heal.AnswerAsync(path, now, cancellation);

    public Task<byte[]?> ChangeUsersAsync(byte[] message, CancellationToken cancellation) =>
        _users.AnswerAsync(message, cancellation);

    public Task<byte[]?> ChangeNodesAsync(byte[] message, CancellationToken cancellation) =>
        _nodes.AnswerAsync(message, cancellation);

    public Task<byte[]?> ChangeVolumesAsync(byte[] message, CancellationToken cancellation) =>
        _volumes.AnswerAsync(message, cancellation);

    public void Dispose() => _rates.Dispose();

    private async Task<VerifyReport?> VerifyPathAsync(string path, CancellationToken cancellation)
    {
        if (await OwnedPath.FindAsync(volumes, server, path, cancellation) is not var (_, owned, tree, _, collected)) return null;

        var digest = collected.Content is { } content ? await tree.Slices.DigestAsync(content, cancellation) : null;
        var result = await owned.VerifyAsync(collected.Slices, collected.Rows, cancellation);
        return Report(result) with
        {
            FilesChecked = collected.Inodes.Count,
            File = collected.Content is null ? null : FileReport.Of(collected.Content, digest, result, owned.Status.Nodes),
        };
    }

    private static VerifyReport Report(VerifyResult result) => new()
    {
        Clean = result.Clean,
        SlicesChecked = result.SlicesChecked,
        SlicesSpilled = result.SlicesSpilled,
        EntriesChecked = result.EntriesChecked,
        BytesRead = result.BytesRead,
        Differences = [.. result.Differences.Select(found => new DifferenceReport(found.Node, found.What, found.Problem))],
    };

    private static RateCounts Count(FileServer server, GatewayVolumes volumes)
    {
        var owned = volumes.Lifecycles.Select(lifecycle => lifecycle.Lifecycle.Owned?.Status).OfType<VolumeStatus>().ToList();
        return new RateCounts(
            server.Protocols?.Metrics.RpcRequestsTotal ?? 0,
            owned.Sum(status => status.ReadBytes),
            owned.Sum(status => status.WrittenBytes));
    }
}
