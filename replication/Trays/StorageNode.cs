using System.Text.Json.Serialization;
using Gateway.Replication.Disks;

namespace Gateway.Replication.Trays;

/// <summary>A node that stores trays of a volume, whether it votes or not.</summary>
/// <param name="Location">[[zone/]rack/]host.</param>
public sealed record StorageNode(string Name, string Location)
{
    public const double WeightMin = 0.01;
    public const double WeightMax = 100;
    public const string LocationSyntax = "HOST, RACK/HOST or ZONE/RACK/HOST, each of up to 64 letters, digits, '-', '_', '.' and ':'";

    private const int PartsMax = 3;
    private const int PartLengthMax = 64;

    /// <summary>Multiplies its free space when nodes are chosen.</summary>
    public double Weight { get; init; } = 1;

    public StorageState State { get; init; }

    /// <summary>As the node last reported it. It is recorded, so that a new owner knows it of nodes that are down.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public DiskKind Kind { get; init; }

    public static bool IsLocation(string text) => text.Split('/') is { Length: <= PartsMax } parts && parts.All(
        part => part.Length is > 0 and <= PartLengthMax && part.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.' or ':'));
}

[JsonConverter(typeof(JsonStringEnumConverter<StorageState>))]
public enum StorageState
{
    Active,

    /// <summary>Its content and its vote go to other nodes. It stays in the volume.</summary>
    Draining,

    /// <summary>As <see cref="Draining"/>, and it is forgotten once it is empty.</summary>
    Leaving,

    /// <summary>As <see cref="Leaving"/>, and it is not expected to answer again.</summary>
    Lost,
}
