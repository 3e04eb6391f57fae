using System.Text.Json.Serialization;
using Gateway.Cluster.Records;

namespace Gateway.Cluster.Reports;

/// <summary>What <c>nasgate status --json</c> prints. Scripts rely on the names.</summary>
internal record StatusReport
{
    /// <summary>Identifies the cluster.</summary>
    public required string ClusterId { get; init; }

    /// <summary>The time since this gateway began to serve.</summary>
    public required double UptimeSeconds { get; init; }

    public required IReadOnlyList<VolumeReport> Volumes { get; init; }

    /// <summary>Connections and mounts.</summary>
    public required ClientsReport Clients { get; init; }

    /// <summary>The load over the last ten seconds.</summary>
    public required RatesReport Rates { get; init; }

    /// <summary>The memory that the process uses.</summary>
    public required long ResidentBytes { get; init; }

    /// <summary>The name of this gateway's machine. Absent unless the cluster was built with invite and join.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Machine { get; init; }

    /// <summary>The name of this gateway's pod. Absent without --kubernetes-services.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Pod { get; init; }

    /// <summary>The machines. Absent unless the parameter machines is true.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public MachineList? Machines { get; init; }

    /// <summary>The certificates of this gateway and of its nodes; none if links are not encrypted.</summary>
    public IReadOnlyList<CertificateReport> Certificates { get; init; } = [];

    /// <summary>The gateways, and the nodes that have registered, with their versions. Null before version 0.4.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ProcessVersion>? Processes { get; init; }

    /// <summary>The gateways and nodes, and whether their disks are encrypted. Null before version 0.6.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<EncryptionReport>? EncryptionAtRest { get; init; }

    /// <summary>The background work of this gateway's process. Null from an earlier version.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<LoopReport>? Loops { get; init; }

    /// <summary>The backups; empty if there is none. Null from an earlier version.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<BackupReport>? Backups { get; init; }

    /// <summary>Absent unless the site is a rehearsal of a restore, or a volume of this gateway still needs the backup.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RestoredSiteReport? RestoredSite { get; init; }
}

/// <summary>Whether the directory of a gateway or node is on LUKS; null if that is unknown.</summary>
/// <param name="Role">"gateway" or "node".</param>
/// <param name="Name">The name of the gateway or node.</param>
/// <param name="Encrypted">Whether its directory is on LUKS or plain dm-crypt. Null if that is unknown.</param>
internal sealed record EncryptionReport(string Role, string Name, bool? Encrypted);

internal sealed record ClientsReport
{
    /// <summary>The number of client connections.</summary>
    public required int Connections { get; init; }

    /// <summary>The NFS mounts, as HOST:PATH.</summary>
    public required IReadOnlyList<string> Mounts { get; init; }
}

/// <summary>Per second, over the last ten seconds.</summary>
internal sealed record RatesReport
{
    public required double Requests { get; init; }

    public required double ReadBytes { get; init; }

    public required double WrittenBytes { get; init; }
}
