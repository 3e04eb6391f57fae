using Gateway.Replication.Slices;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>How far the comparison of slices has come. The verification writes it, and any thread reads it.</summary>
/// <param name="start">Where an earlier run has stopped; null for none.</param>
public sealed class VerifyProgress(VerifyPosition? start = null)
{
    /// <summary>In bytes of slices, whatever the number of copies.</summary>
    public long Done { get; internal set; }

    /// <summary>0 until the slices are counted.</summary>
    public long Total { get; internal set; }

    public VerifyPosition? Position { get; internal set; } = start;
}

/// <summary>All that was found up to a slice, in the order of their ids. The names of the properties are stored.</summary>
public sealed record VerifyPosition(
    SliceId Last, long Checked, long Spilled, long BytesRead, IReadOnlyList<VerifyDifference> Differences,
    IReadOnlyList<SliceId> Unreadable)
{
    /// <summary>A position must stay small, and may lose nothing. So it no longer advances after more unreadable slices.</summary>
    internal const int UnreadableMax = 1000;
}
