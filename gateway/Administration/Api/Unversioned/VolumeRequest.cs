using System.Text.Json.Serialization;
using Gateway.Cluster.Reports;

namespace Gateway.Administration.Api.Unversioned;

/// <summary>The request of <c>/api/volumes</c>. Its JSON is frozen, and old clients reject a response with an unknown field.</summary>
internal sealed record VolumeRequest : ITimedRequest
{
    /// <summary>The context that requests of this kind are sealed with.</summary>
    public static readonly byte[] Context = "volumes"u8.ToArray();

    public required VolumeAction Action { get; init; }

    public required string Volume { get; init; }

    /// <summary>The gateway that should own the volume; empty if the request names none.</summary>
    public string Gateway { get; init; } = "";

    /// <summary>The uid that owns the root directory of a new volume; null if none was given.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public uint? Owner { get; init; }

    /// <summary>Delete the volume even if clients use it, or if this gateway does not own it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Force { get; init; }

    /// <summary>The retention of history; null to disable it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? HistorySeconds { get; init; }

    /// <summary>What to restore; null in any other request.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RestoreRequest? Restore { get; init; }

    /// <summary>A directory of the volume; null if the request needs none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Path { get; init; }

    /// <summary>The name of a snapshot, or none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Snapshot { get; init; }

    /// <summary>The new schedule of snapshots; null to keep the current one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ScheduleReport? Schedule { get; init; }

    public long IssuedAt { get; init; }
}

/// <summary>What to restore.</summary>
/// <param name="Path">From the root of the volume.</param>
/// <param name="At">The time, in seconds since 1970; null if it is that of <paramref name="Snapshot"/>.</param>
/// <param name="Snapshot">The name of a snapshot.</param>
/// <param name="To">The path of a copy; null to restore in place.</param>
internal sealed record RestoreRequest(string Path, long? At, string? Snapshot, string? To);

internal enum VolumeAction
{
    Create,

    /// <summary>Hand the volume over to another gateway.</summary>
    Move,

    /// <summary>Delete the volume with all its files.</summary>
    Delete,

    /// <summary>
    /// Lose the volume as if its owner had crashed: nothing is flushed, released or announced. This gateway must be the owner.
    /// </summary>
    Abandon,

    /// <summary>Enable or disable history. This gateway must be the owner.</summary>
    KeepHistory,

    /// <summary>Restore earlier versions. This gateway must be the owner.</summary>
    Restore,

    /// <summary>Take a snapshot. This gateway must be the owner.</summary>
    TakeSnapshot,

    DeleteSnapshot,
    ListSnapshots,

    /// <summary>Return or change the schedule of snapshots.</summary>
    ScheduleSnapshots,

    /// <summary>List the deleted files of a directory.</summary>
    ListDeleted,
}

/// <summary>The result.</summary>
/// <param name="Problem">One line for the administrator; null for success.</param>
internal sealed record VolumeAnswer(string? Problem)
{
    /// <summary>What a restore did; null for any other request.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RestoreAnswer? Restored { get; init; }

    /// <summary>The snapshots, the oldest first; null if the request asked for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<SnapshotReport>? Snapshots { get; init; }

    /// <summary>Size of the content that only snapshots need.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long SnapshotBytes { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ScheduleReport? Schedule { get; init; }

    /// <summary>What was deleted, newest first; null if the request did not ask for that.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<DeletedReport>? Deleted { get; init; }
}

/// <summary>What a restore did.</summary>
/// <param name="At">The time of what was restored, in seconds since 1970.</param>
/// <param name="Undo">The point in time that has the replaced versions, in seconds since 1970.</param>
internal sealed record RestoreAnswer(long Files, long At, long Undo);

[JsonSerializable(typeof(VolumeRequest))]
[JsonSerializable(typeof(VolumeAnswer))]
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UseStringEnumConverter = true,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow)]
internal sealed partial class VolumeRequestJson : JsonSerializerContext;
