using System.Runtime.InteropServices;
using Gateway.Replication.Slices;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>Space that the history has given up, and that the nodes may not have reported as free yet.</summary>
/// <remarks>One caller at a time.</remarks>
internal sealed class FreedSpace(TimeProvider time)
{
    /// <summary>No smaller amount is waited for, as one write may need as much.</summary>
    public const long UsefulBytes = SliceLimits.BytesMax;

    /// <summary>Busy nodes need that long until space that was freed can be used again.</summary>
    public static readonly TimeSpan BackMax = TimeSpan.FromSeconds(15);

    /// <summary><see cref="ReplicationOptions.DiscardDelay"/>, and a second each to tell the nodes, to delete and to report.</summary>
    private static readonly TimeSpan BackUsually = TimeSpan.FromSeconds(8);

    /// <summary>At most one for each move of the floor within <see cref="BackMax"/>.</summary>
    private readonly List<(long At, long Bytes, long Unreported)> _freed = [];
    private long _availableBytes;

    /// <summary>What is probably still on its way.</summary>
    public long ComingBytes => _freed.Where(freed => time.GetElapsedTime(freed.At) < BackUsually).Sum(freed => freed.Unreported);

    /// <summary>True while it is worth waiting for.</summary>
    public bool MayCome => _freed.Sum(freed => freed.Bytes) >= UsefulBytes;

    public void Add(long bytes)
    {
        if (bytes > 0) _freed.Add((time.GetTimestamp(), bytes, bytes));
    }

    /// <summary>To be called once a second with what the nodes report. What that has grown by is no longer on its way.</summary>
    public void Follow(long availableBytes)
    {
        _freed.RemoveAll(freed => time.GetElapsedTime(freed.At) >= BackMax);
        var grown = availableBytes - _availableBytes;
        _availableBytes = availableBytes;
        foreach (ref var freed in CollectionsMarshal.AsSpan(_freed))
        {
            var reported = Math.Clamp(grown, 0, freed.Unreported);
            freed.Unreported -= reported;
            grown -= reported;
        }
    }
}
