using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Gateway.Nfs.Exports;
using Gateway.Replication.Control;
using Gateway.Settings;

namespace Gateway.Cluster.Records;

/// <summary>Writes the cluster's records as JSON that people can read.</summary>
[JsonSerializable(typeof(ClusterRecord))]
[JsonSerializable(typeof(NodeRecord))]
[JsonSerializable(typeof(GatewayRecord))]
[JsonSerializable(typeof(ExportsRecord))]
[JsonSerializable(typeof(SharesRecord))]
[JsonSerializable(typeof(RootRecord))]
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    UseStringEnumConverter = true)]
internal sealed partial class ClusterJson : JsonSerializerContext
{
    public const string ControlPlane = "the control plane";

    /// <summary>
    /// For records that people may write. Values that they leave out get the same defaults as in the configuration file. Generated
    /// code would set them to null or false, because it sets every init-only property.
    /// </summary>
    public static JsonTypeInfo<T> TypeWithDefaults<T>() => Written.Options.GetTypeInfo<T>();

    /// <param name="source">Where the value is, for the message.</param>
    /// <exception cref="StartException">The value is something else, or from a newer version of this program.</exception>
    public static T Read<T>(string key, ControlValue value, JsonTypeInfo<T> type, string source = ControlPlane)
        where T : class
    {
        try
        {
            return JsonSerializer.Deserialize(value.Json, type) ?? throw new StartException($"{key} in {source} is empty");
        }
        catch (JsonException error)
        {
            throw new StartException($"{key} in {source} cannot be read: {JsonMistake.Describe(error, type)}", error);
        }
    }

    public static string Write<T>(T value, JsonTypeInfo<T> type) => JsonSerializer.Serialize(value, type);

    // A class of its own, so that the options are created after Default, which they copy.
    private static class Written
    {
        public static readonly JsonSerializerOptions Options = new(Default.Options)
        {
            TypeInfoResolver = new DefaultJsonTypeInfoResolver(),
            Converters = { new JsonStringEnumConverter() },
        };
    }
}

/// <summary>Key <c>cluster</c>: the cluster that the values belong to, and their format.</summary>
internal sealed record ClusterRecord
{
    public const string Key = "cluster";

    /// <summary>The format of a new control plane, and the only one that versions before format 4 accept.</summary>
    public const int FormatNow = 1;

    /// <summary>The first format that is written here.</summary>
    public const int FormatRaisedMin = 4;

    /// <summary>Marks a control file that is out of use, because its values have moved to the managed etcd.</summary>
    public const int FormatMoved = 0;

    /// <summary>A gateway that knows only earlier formats does not start. <see cref="ClusterFormats"/> raises it.</summary>
    public required int Format { get; init; }

    public required Guid Cluster { get; init; }

    public bool IsSupported() => Format is FormatNow or (>= FormatRaisedMin and <= FormatNeed.Newest);
}

/// <summary>Keys <c>nodes/NAME</c>: a node that volumes may use, and its address.</summary>
internal sealed record NodeRecord
{
    public const string Prefix = "nodes/";

    /// <summary>Where gateways and other nodes reach it: address and port.</summary>
    public required string Address { get; init; }

    /// <summary>Nodes of the same zone may fail together. Empty if unknown.</summary>
    public string Zone { get; init; } = "";

    /// <summary>With which it joins a spread volume, as does <see cref="Weight"/>. Null for the default.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Location { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? Weight { get; init; }

    /// <summary>Volumes use the node as a witness: it votes and keeps no content.</summary>
    public bool Witness { get; init; }
}

/// <summary>Keys <c>gateways/NAME</c>: the presence of a running gateway.</summary>
internal sealed record GatewayRecord
{
    public const string Prefix = "gateways/";

    /// <summary>Where clients reach it.</summary>
    public required string Address { get; init; }

    /// <summary>The URL of its console and API; null if others cannot reach them.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Console { get; init; }

    /// <summary>It can read inodes that count for quotas.</summary>
    public bool KnowsQuotas { get; init; }

    /// <summary>The newest format that it knows; null before format 4.</summary>
    public int? Format { get; init; }

    /// <summary>As <c>nasgate --version</c> prints it; null before format 4.</summary>
    public string? Version { get; init; }

    /// <summary>Whether its data directory is on LUKS; null if that is unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Encrypted { get; init; }
}

/// <summary>Key <c>exports</c>: the exports over NFS, in the form of the configuration file.</summary>
internal sealed record ExportsRecord
{
    public const string Key = "exports";

    public required IReadOnlyList<ExportOptions> Exports { get; init; }
}

/// <summary>Key <c>shares</c>: the shares over SMB, in the form of the configuration file.</summary>
internal sealed record SharesRecord
{
    public const string Key = "shares";

    public required IReadOnlyList<ShareOptions> Shares { get; init; }
}

/// <summary>Keys <c>roots/NAME</c>: the properties of a volume's root directory when it is created.</summary>
internal sealed record RootRecord
{
    public const string Prefix = "roots/";

    /// <summary>The uid of the owner.</summary>
    public required uint Owner { get; init; }
}
