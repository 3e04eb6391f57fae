using Gateway.Replication.Slices;

namespace Gateway.FileSystem.History;

/// <summary>A file, or an earlier version of it, of which some content cannot be read.</summary>
/// <param name="Snapshot">The snapshot that has this version; null for the present and the window of the history.</param>
/// <param name="IsPresent">False for an earlier version.</param>
/// <param name="Path">From the root of the volume. Empty if the old values are missing, so that no file can be read.</param>
/// <param name="Slice">One of its slices that cannot be read.</param>
/// <param name="IsFreed">The slice has no row. Otherwise too few of its copies could be read.</param>
internal sealed record UnreadableFile(string? Snapshot, bool IsPresent, string Path, SliceId Slice, bool IsFreed)
{
    /// <summary>For messages.</summary>
    public string Place => Snapshot is not null ? $"snapshot {Snapshot}" : IsPresent ? "current files" : "history";
}
