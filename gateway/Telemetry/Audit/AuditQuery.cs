namespace Gateway.Telemetry.Audit;

/// <summary>A search of the audit trail. Paths and users are case-insensitive, as over SMB.</summary>
internal sealed record AuditQuery
{
    public const int LimitMax = 10_000;

    /// <summary>This path and everything below it. Empty for all records.</summary>
    public string Path { get; init => field = value.Trim('/') is { Length: > 0 } names ? "/" + names : ""; } = "";

    /// <summary>A part of a path, of the user or of the address. Empty for all records.</summary>
    public string Find { get; init; } = "";

    public string Did { get; init; } = "";

    public string User { get; init; } = "";

    public string Volume { get; init; } = "";

    public DateTime Since { get; init; } = DateTime.MinValue;

    /// <summary>Only earlier records. With the time of the last record, this gives the next page.</summary>
    public DateTime Before { get; init; } = DateTime.MaxValue;

    public int Limit { get; init; } = 100;

    public bool Matches(AuditRecord record) =>
        record.Time >= Since && record.Time < Before
        && Fits(Did, record.Did) && Fits(User, record.User) && Fits(Volume, record.Volume)
        && (Path.Length == 0 || Covers(record.Path) || Covers(record.To))
        && (Find.Length == 0 || Has(record.Path) || Has(record.To) || Has(record.User) || Has(record.From));

    private static bool Fits(string wanted, string? value) =>
        wanted.Length == 0 || wanted.Equals(value, StringComparison.OrdinalIgnoreCase);

    private bool Has(string? text) => text?.Contains(Find, StringComparison.OrdinalIgnoreCase) == true;

    private bool Covers(string? path) =>
        path?.StartsWith(Path, StringComparison.OrdinalIgnoreCase) == true && (path.Length == Path.Length || path[Path.Length] == '/');
}
