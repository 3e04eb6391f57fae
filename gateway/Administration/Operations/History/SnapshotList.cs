using Gateway.Cluster.Reports;

namespace Gateway.Administration.Operations.History;

/// <param name="Bytes">The content that only snapshots need.</param>
internal sealed record SnapshotList(IReadOnlyList<SnapshotReport> Items, long Bytes);
