using System.Text.Json.Serialization;

namespace Gateway.Administration.Api.Unversioned;

/// <summary>The request of <c>/api/nodes</c>. Its JSON is frozen.</summary>
internal sealed record NodeChangeRequest : ITimedRequest
{
    /// <summary>The context that requests of this kind are sealed with.</summary>
    public static readonly byte[] Context = "members"u8.ToArray();

    public required string Volume { get; init; }

    /// <summary>The node that joins; empty for none.</summary>
    public string Joins { get; init; } = "";

    /// <summary>The node's address, <c>address:port</c>; null if it is known.</summary>
    public string? Address { get; init; }

    /// <summary>The joining node becomes a witness: it takes no slices.</summary>
    public bool Witness { get; init; }

    /// <summary>The node that leaves; empty for none.</summary>
    public string Leaves { get; init; } = "";

    /// <summary>Cancels the change that is in progress.</summary>
    public bool Cancels { get; init; }

    /// <summary>The rate limit of heal; null to keep the current one.</summary>
    public long? BytesPerSecond { get; init; }

    public long IssuedAt { get; init; }
}

/// <summary>The result: null for success, or one line for the administrator.</summary>
internal sealed record NodeChangeAnswer(string? Problem);

[JsonSerializable(typeof(NodeChangeRequest))]
[JsonSerializable(typeof(NodeChangeAnswer))]
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow)]
internal sealed partial class NodeChangeJson : JsonSerializerContext;
