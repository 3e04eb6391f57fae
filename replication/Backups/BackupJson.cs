using System.Text.Json.Serialization;

namespace Gateway.Replication.Backups;

[JsonSerializable(typeof(BackupMarker))]
[JsonSerializable(typeof(BackupPoint))]
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true)]
internal sealed partial class BackupJson : JsonSerializerContext;
