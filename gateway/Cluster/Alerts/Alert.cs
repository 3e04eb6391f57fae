using System.Text.Json.Serialization;

namespace Gateway.Cluster.Alerts;

/// <summary>A current problem.</summary>
/// <param name="Subject">What it is about, such as a volume and a node.</param>
/// <param name="Advice">The recommended action.</param>
internal sealed record Alert(string Rule, string Subject, Severity Severity, string Summary, string Advice)
{
    public string Id => $"{Rule}:{Subject}";

    public DateTimeOffset Since { get; init; }

    /// <summary>It has lasted long enough for notifications to be sent.</summary>
    public bool IsFiring { get; init; }

    public DateTimeOffset? SilencedUntil { get; init; }

    [JsonIgnore]
    public NamedPath? About { get; init; }
}

internal enum Severity
{
    Notice,
    Warning,
    Critical,
}
