using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;
using Gateway.Administration.Api.Resources;
using Gateway.Cluster.Reports;

namespace Gateway.Cli.Printing;

/// <summary>The status that is the same on every machine: <c>cluster</c> in <c>status --json</c>. Scripts rely on the names.</summary>
/// <param name="Volumes">Each as its owner sees it, if that has answered.</param>
/// <param name="Gateways">Each with its own view, by name.</param>
/// <param name="Silent">The gateways that did not answer.</param>
internal sealed record ClusterStatus(
    IReadOnlyList<VolumeReport> Volumes, ClientsReport Clients, RatesReport Rates, IReadOnlyList<GatewayReport> Gateways,
    IReadOnlyList<string> Silent)
{
    /// <summary>With the volumes of all gateways. Absent if all run a version without backups.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<BackupReport>? Backups { get; init; }

    /// <summary>Absent unless the site is a rehearsal of a restore, or a volume still needs the backup.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RestoredSiteReport? RestoredSite { get; init; }

    public static ClusterStatus Of(IEnumerable<GatewayReport> answers, IEnumerable<string> silent)
    {
        var gateways = answers.OrderBy(gateway => gateway.Name, StringComparer.Ordinal).ToList();
        var all = gateways.ConvertAll(gateway => gateway.Status);
        var clients = new ClientsReport
        {
            Connections = all.Sum(one => one.Clients.Connections),
            Mounts = [.. all.SelectMany(one => one.Clients.Mounts).Distinct()],
        };
        var rates = new RatesReport
        {
            Requests = all.Sum(one => one.Rates.Requests),
            ReadBytes = all.Sum(one => one.Rates.ReadBytes),
            WrittenBytes = all.Sum(one => one.Rates.WrittenBytes),
        };
        return new(ClusterRoutes.Merge(gateways).Volumes, clients, rates, gateways, [.. silent.Order(StringComparer.Ordinal)])
        {
            Backups = BackupReport.Gather(all),
            RestoredSite = RestoredSiteReport.Gather(all),
        };
    }

    /// <summary>A volume as each gateway sees it.</summary>
    public List<VolumeReport> ViewsOf(string volume) =>
        [.. Gateways.SelectMany(one => one.Status.Volumes).Where(one => one.Name == volume)];
}

/// <summary>What <c>status --json</c> prints: the report of one gateway, and the view of the cluster behind its fields.</summary>
internal sealed record WholeStatus : StatusReport
{
    [SetsRequiredMembers]
    public WholeStatus(StatusReport own, ClusterStatus cluster)
        : base(own) => Cluster = cluster;

    [JsonPropertyOrder(1)]
    public ClusterStatus Cluster { get; }
}
