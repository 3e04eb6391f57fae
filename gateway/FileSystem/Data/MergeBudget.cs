using System.Numerics;
using Gateway.FileSystem.Changes;

namespace Gateway.FileSystem.Data;

/// <summary>
/// What one merge of a file may rewrite. The runs are met in the order of the file, but those with the smallest extents gain the most. So
/// their share is reserved first.
/// </summary>
internal sealed class MergeBudget(long earned)
{
    /// <summary>By the logarithm of the mean extent.</summary>
    private readonly long[] _reserved = new long[32];
    private long _left = earned;

    /// <summary>What the merge may rewrite between two pauses: a tenth of the file if the budget is full.</summary>
    public long BurstBytes { get; } = earned / 20;

    public void Reserve(RelocatedRun run) => _reserved[RankOf(run)] += run.SliceBytes;

    public bool TryTake(RelocatedRun run)
    {
        var (rank, cost) = (RankOf(run), run.SliceBytes);
        if (cost > Math.Max(0, _left - _reserved.Take(rank).Sum())) return false;

        _left -= cost;
        _reserved[rank] = Math.Max(0, _reserved[rank] - cost);
        return true;
    }

    private static int RankOf(RelocatedRun run) => BitOperations.Log2((uint)(run.Bytes / run.Extents.Count));
}
