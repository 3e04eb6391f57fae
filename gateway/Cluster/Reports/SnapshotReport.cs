namespace Gateway.Cluster.Reports;

/// <summary>A snapshot.</summary>
/// <param name="Name">The name of the snapshot.</param>
/// <param name="Made">When it was taken.</param>
/// <param name="Bytes">The space that deleting it frees, once the history no longer reaches back to it.</param>
internal sealed record SnapshotReport(string Name, DateTimeOffset Made, long Bytes);

/// <summary>How many automatic snapshots of each kind are kept.</summary>
internal sealed record ScheduleReport(ushort Hourly, ushort Daily, ushort Weekly, ushort Monthly);
