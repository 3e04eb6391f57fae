using Gateway.Admin;

namespace Gateway.Operations;

/// <param name="Bytes">The content that only snapshots need.</param>
internal sealed record SnapshotList(IReadOnlyList<SnapshotReport> Items, long Bytes);
