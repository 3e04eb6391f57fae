using Gateway.FileSystem.Tables;

namespace Gateway.FileSystem.History;

/// <summary>What <see cref="Successors"/> has learned about directories, for one caller and one point in time. Not thread-safe.</summary>
internal sealed class Ancestry
{
    private const int UsesMin = 4096;

    private int _uses;

    /// <summary>A historical directory, and those that have taken over its name or its path.</summary>
    public AncestorValues<HashSet<ulong>> Holders { get; } = new([]);

    /// <summary>True if neither a historical directory nor any above it has moved.</summary>
    public AncestorValues<bool> HasStayed { get; } = new(true);

    public AncestorValues<Passage> HistoricalPassage { get; } = new(default);

    public AncestorValues<Passage> LatestPassage { get; } = new(default);

    /// <summary>
    /// Counts a use, and returns an empty cache after many uses. That limits its memory. A larger cache takes longer to fill again, so it
    /// is kept for more uses.
    /// </summary>
    public Ancestry Renew() => ++_uses > UsesMin + Holders.Count ? new Ancestry() : this;
}

/// <summary>How far up from a directory the caller may look up names, by the present permissions.</summary>
/// <param name="Top">The highest directory of that stretch; 0 if the directory itself is closed.</param>
/// <param name="Closed">The nearest closed directory; 0 if there is none.</param>
internal readonly record struct Passage(ulong Top, ulong Closed);
