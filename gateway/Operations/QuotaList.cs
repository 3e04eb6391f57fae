using Gateway.FileSystem.Tables;

namespace Gateway.Operations;

/// <summary>The quotas of a volume.</summary>
/// <param name="IsCounting">Files that existed before a quota was set are still being counted.</param>
internal sealed record QuotaList(IReadOnlyList<QuotaReport> Items, bool IsCounting);

/// <param name="GraceEnds">When an exceeded soft limit begins to be enforced.</param>
/// <param name="IsMissing">The directory was removed. The next one of its path gets the quota.</param>
internal sealed record QuotaReport(
    QuotaKind Kind, string Name, long Bytes, long Files, QuotaLimits Limits, DateTimeOffset? GraceEnds, bool IsMissing = false);
