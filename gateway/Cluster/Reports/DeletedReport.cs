namespace Gateway.Cluster.Reports;

/// <summary>A file or directory that was deleted.</summary>
/// <param name="Name">The name that it had.</param>
/// <param name="IsDirectory">It was a directory.</param>
/// <param name="Size">Its last size in bytes.</param>
/// <param name="At">When it was deleted. A restore at this time gives its last version.</param>
/// <param name="IsDropped">Its last version cannot be restored: the history has dropped it, because space was short.</param>
internal sealed record DeletedReport(string Name, bool IsDirectory, long Size, DateTimeOffset At, bool IsDropped = false);
