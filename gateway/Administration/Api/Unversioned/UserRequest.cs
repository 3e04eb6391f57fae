using System.Text.Json.Serialization;
using Gateway.Cluster.Reports;

namespace Gateway.Administration.Api.Unversioned;

/// <summary>The request of <c>/api/users</c>. Its JSON is frozen.</summary>
internal sealed record UserRequest : ITimedRequest
{
    public required UserAction Action { get; init; }

    /// <summary>Empty for the list.</summary>
    public string Name { get; init; } = "";

    public string? Password { get; init; }

    public uint? Uid { get; init; }

    public uint? Gid { get; init; }

    public IReadOnlyList<uint> Groups { get; init; } = [];

    /// <summary>Seconds since 1970.</summary>
    public long IssuedAt { get; init; }

    // The generated method would print the password too.
    public override string ToString() => $"{Action} {Name}";
}

internal enum UserAction
{
    List,
    Add,
    SetPassword,
    Remove,
    Disable,
    Enable,
}

/// <summary>The result: the users concerned, or one line for the administrator.</summary>
internal sealed record UserAnswer(string? Problem, IReadOnlyList<UserReport> Users);

[JsonSerializable(typeof(UserRequest))]
[JsonSerializable(typeof(UserAnswer))]
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UseStringEnumConverter = true,
    WriteIndented = true)]
internal sealed partial class UserRequestJson : JsonSerializerContext;
