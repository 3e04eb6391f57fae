using Gateway.Replication.Slices;

namespace Gateway.FileSystem.Data;

/// <summary>A file that was looked for by its content.</summary>
/// <param name="Path">From the root of the volume, with a slash in front; of a stream, <c>/file:stream</c>.</param>
/// <param name="Slices">Those that were looked for.</param>
public sealed record FoundFile(string Path, IReadOnlySet<SliceRef> Slices);
