using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using Gateway.Replication.Control;

namespace Gateway.Cluster.Records;

/// <summary>
/// Keys <c>versions/gateways/NAME</c> and <c>versions/nodes/NAME</c>: what a process ran last. Unlike a presence, the record stays while
/// the process is stopped. It has a key of its own, because older versions refuse a node's record with a field that they do not know.
/// </summary>
/// <param name="Format">The newest format that the process is known to read.</param>
/// <param name="Version">Null for a version from before format 4, which publishes none.</param>
/// <param name="Stopped">When the presence of a gateway was found to be gone.</param>
internal sealed record VersionRecord(
    int Format, string? Version, [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] DateTimeOffset? Stopped = null)
{
    public const string Prefix = "versions/";
    public const string GatewayPrefix = Prefix + "gateways/";
    public const string NodePrefix = Prefix + "nodes/";

    /// <summary>Of a process that publishes nothing.</summary>
    public static VersionRecord Oldest { get; } = new(1, null);

    public static VersionRecord Own { get; } = new(
        FormatNeed.Newest,
        typeof(VersionRecord).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion);

    /// <summary>Whether its data directory is on LUKS; null if that is unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Encrypted { get; init; }

    /// <summary>Formats 2 and 3 announce only that they know quotas, and format 1 announces neither.</summary>
    public static VersionRecord Of(GatewayRecord presence) =>
        new(presence.Format ?? (presence.KnowsQuotas ? 2 : 1), presence.Version) { Encrypted = presence.Encrypted };

    /// <summary>Ignores the fields of later versions. A value that is missing or invalid counts as the oldest format.</summary>
    public static VersionRecord Read(ControlValue? value)
    {
        try
        {
            var read = value is null ? null : JsonSerializer.Deserialize<VersionRecord>(value.Json, JsonSerializerOptions.Web);
            return read is { Format: > 0 } ? read : Oldest;
        }
        catch (JsonException)
        {
            return Oldest;
        }
    }

    /// <summary>Writes the record, unless the key has it already.</summary>
    /// <exception cref="ControlPlaneException">It is unknown whether the record was written.</exception>
    public async Task PublishAsync(IControlPlane control, string key, CancellationToken cancellation)
    {
        while (await control.ReadAsync(key, cancellation) is var value && Read(value) != this)
        {
            if (await control.CompareAndSetAsync(key, value?.Version ?? 0, ToJson(), cancellation) is not null) return;
        }
    }

    public string ToJson() => JsonSerializer.Serialize(this, JsonSerializerOptions.Web);
}
