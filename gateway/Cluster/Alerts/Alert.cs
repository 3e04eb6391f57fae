using System.Text.Json.Serialization;

namespace Gateway.Cluster.Alerts;

/// <summary>A current problem.</summary>
/// <param name="Rule">The rule that raised the alert.</param>
/// <param name="Subject">What the alert is about, such as a volume and a node.</param>
/// <param name="Summary">What is wrong.</param>
/// <param name="Advice">The next step.</param>
internal sealed record Alert(string Rule, string Subject, Severity Severity, string Summary, string Advice)
{
    /// <summary>Identifies the alert, for example to silence it.</summary>
    public string Id => $"{Rule}:{Subject}";

    /// <summary>When the condition began.</summary>
    public DateTimeOffset Since { get; init; }

    /// <summary>The condition has lasted long enough to send notifications.</summary>
    public bool IsFiring { get; init; }

    /// <summary>No notifications are sent before this time.</summary>
    public DateTimeOffset? SilencedUntil { get; init; }

    /// <summary>The path that the text names, if any.</summary>
    [JsonIgnore]
    public NamedPath? About { get; init; }
}

internal enum Severity
{
    Notice,
    Warning,
    Critical,
}
