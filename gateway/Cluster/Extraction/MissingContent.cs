namespace Gateway.Cluster.Extraction;

/// <summary>The parts of a file that the node lacks.</summary>
internal sealed class MissingContent
{
    private const int RangesMax = 64;

    public long Bytes { get; private set; }

    /// <summary>In ascending order. At the limit, the last one grows to cover all later ones.</summary>
    public List<MissingRange> Ranges { get; } = [];

    public void Add(long offset, long length)
    {
        Bytes += length;
        if (Ranges is [.., var last] && (last.Offset + last.Length == offset || Ranges.Count == RangesMax))
            Ranges[^1] = last with { Length = offset + length - last.Offset };
        else
            Ranges.Add(new MissingRange(offset, length));
    }
}

internal readonly record struct MissingRange(long Offset, long Length);
