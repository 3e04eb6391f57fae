using Gateway.Replication.Slices;

namespace Gateway.FileSystem.Data;

/// <summary>A file that was found by its slices.</summary>
/// <param name="Path">The path from the root of the volume, with a leading slash; for a stream, <c>/file:stream</c>.</param>
/// <param name="Slices">The requested slices that the file uses.</param>
public sealed record FoundFile(string Path, IReadOnlySet<SliceRef> Slices);
