using Gateway.Cluster.Reports;

namespace Gateway.Administration.Operations.History;

/// <param name="Bytes">The space that only snapshots use.</param>
internal sealed record SnapshotList(IReadOnlyList<SnapshotReport> Items, long Bytes);
