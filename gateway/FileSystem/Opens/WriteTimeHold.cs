namespace Gateway.FileSystem.Opens;

/// <summary>The write time that is reported for a file that is being written, instead of its newer actual one.</summary>
/// <param name="Shown">The write time before the first hidden write.</param>
/// <param name="Until">When the actual write time is reported again, by the monotonic clock.</param>
internal sealed record WriteTimeHold(Timestamp Shown, long Until);
