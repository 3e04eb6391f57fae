namespace Gateway.Cluster.Reports;

/// <summary>What the mount command of an export with Kerberos or TLS needs.</summary>
/// <param name="Host">The name for which clients get tickets; null if an address will do.</param>
internal sealed record ProtectedExport(string Path, string MountOptions, string? Host);
