using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Gateway.Replication.Backups;

[JsonSerializable(typeof(StoredFormat))]
[JsonSerializable(typeof(BackupMarker))]
[JsonSerializable(typeof(BackupPoint))]
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true)]
internal sealed partial class BackupJson : JsonSerializerContext
{
    /// <summary>Null if the bytes are something else. The format is read first, because a later one may have any other members.</summary>
    /// <exception cref="BackupException">It has a later format.</exception>
    public static T? Read<T>(ReadOnlySpan<byte> json, JsonTypeInfo<T> type, int formatNow, IBackupTarget target)
        where T : class
    {
        try
        {
            var format = JsonSerializer.Deserialize(json, Default.StoredFormat)?.Format;
            if (format > formatNow) throw BackupException.TooNew(target);
            return format > 0 ? JsonSerializer.Deserialize(json, type) : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

internal sealed record StoredFormat(int Format);
