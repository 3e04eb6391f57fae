using System.Text.Json.Serialization;

namespace Gateway.Cluster.Machines;

/// <summary>Unknown members are ignored, because machines of different versions read each other's records during an upgrade.</summary>
[JsonSerializable(typeof(MachineRecord))]
[JsonSerializable(typeof(MachineIdentity))]
[JsonSerializable(typeof(PresenceRecord))]
[JsonSerializable(typeof(List<MachineNode>))]
[JsonSerializable(typeof(Dictionary<string, string>))]
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    UseStringEnumConverter = true)]
internal sealed partial class MachineJson : JsonSerializerContext;
