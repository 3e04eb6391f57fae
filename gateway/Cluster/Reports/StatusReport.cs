using System.Text.Json.Serialization;
using Gateway.Cluster.Records;

namespace Gateway.Cluster.Reports;

/// <summary>What <c>nasgate status --json</c> prints. Scripts rely on the names.</summary>
internal sealed record StatusReport
{
    public required string ClusterId { get; init; }

    /// <summary>Seconds since this gateway started to serve.</summary>
    public required double UptimeSeconds { get; init; }

    public required IReadOnlyList<VolumeReport> Volumes { get; init; }

    public required ClientsReport Clients { get; init; }

    public required RatesReport Rates { get; init; }

    public required long ResidentBytes { get; init; }

    /// <summary>The name of this gateway's machine; absent unless the cluster was built with invite and join.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Machine { get; init; }

    /// <summary>The name of this gateway's pod; absent unless it keeps the endpoints of Kubernetes Services.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Pod { get; init; }

    /// <summary>Absent unless it was asked for.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public MachineList? Machines { get; init; }

    /// <summary>The certificates of this gateway and of its nodes; none if links are not encrypted.</summary>
    public IReadOnlyList<CertificateReport> Certificates { get; init; } = [];

    /// <summary>The gateways and nodes with their versions. Null from a gateway before format 4.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ProcessVersion>? Processes { get; init; }

    /// <summary>Null from a gateway before format 6.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<EncryptionReport>? EncryptionAtRest { get; init; }

    /// <summary>The background loops of this gateway's process. Null from an earlier version.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<LoopReport>? Loops { get; init; }
}

/// <summary>Whether the directory of a gateway or node is on LUKS; null if that is unknown.</summary>
internal sealed record EncryptionReport(string Role, string Name, bool? Encrypted);

internal sealed record ClientsReport
{
    public required int Connections { get; init; }

    public required IReadOnlyList<string> Mounts { get; init; }
}

/// <summary>Per second, over the last ten seconds.</summary>
internal sealed record RatesReport
{
    public required double Requests { get; init; }

    public required double ReadBytes { get; init; }

    public required double WrittenBytes { get; init; }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, WriteIndented = true)]
[JsonSerializable(typeof(StatusReport))]
[JsonSerializable(typeof(IReadOnlyList<VolumeReport>))]
internal sealed partial class StatusJson : JsonSerializerContext;
