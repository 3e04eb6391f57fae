namespace Gateway.Cluster.Reports;

/// <summary>What the mount command of an export with Kerberos or TLS needs.</summary>
/// <param name="Path">The path that clients mount.</param>
/// <param name="MountOptions">The options that Linux needs, such as sec=krb5.</param>
/// <param name="Host">The name for which clients get tickets. Null if an address will do.</param>
internal sealed record ProtectedExport(string Path, string MountOptions, string? Host);
