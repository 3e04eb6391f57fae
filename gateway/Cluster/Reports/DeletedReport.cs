namespace Gateway.Cluster.Reports;

/// <summary>A file or directory that was deleted.</summary>
/// <param name="At">When it was deleted. A restore at this time gives its last version.</param>
internal sealed record DeletedReport(string Name, bool IsDirectory, long Size, DateTimeOffset At);
