using System.Text.Json.Serialization;

namespace Gateway.Cluster.Machines.Etcd;

[JsonSerializable(typeof(EtcdMemory))]
[JsonSerializable(typeof(EtcdOrigin))]
[JsonSerializable(typeof(EtcdFault))]
[JsonSerializable(typeof(EtcdOffer))]
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    UseStringEnumConverter = true)]
internal sealed partial class EtcdJson : JsonSerializerContext;

/// <summary>The file <c>members.json</c>: where this machine last found etcd.</summary>
/// <param name="Generation">Of that etcd's <see cref="EtcdOrigin"/>; 0 if unknown. No lower one is ever used again.</param>
/// <param name="IsFounding">The data directory is that of a founding that has not finished.</param>
internal sealed record EtcdMemory(long Generation, IReadOnlyList<KnownMachine> Machines, bool IsFounding = false);

/// <param name="Url">Where its member, if it has one, serves clients.</param>
internal sealed record KnownMachine(string Name, string Url, EtcdRole Role);

/// <summary>Tells an etcd from those that it has replaced after a disaster.</summary>
/// <param name="Generation">Higher than that of the replaced ones: the time in Unix seconds, or more.</param>
/// <param name="Former">The client URLs of the machines that may still have a member of a replaced etcd.</param>
internal sealed record EtcdOrigin(long Generation, IReadOnlyList<string> Former);

/// <summary>Why the member of a machine does not work.</summary>
internal sealed record EtcdFault(string Cause);

/// <summary>The leader of this term takes more than three voters.</summary>
internal sealed record EtcdOffer(ulong Term);
