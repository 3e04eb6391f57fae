using System.Numerics;
using Gateway.FileSystem.Changes;

namespace Gateway.FileSystem.Data;

/// <summary>
/// What one merge of a file may rewrite. The runs are met in the order of the file, but those with the smallest extents gain the most. So
/// their share is reserved first.
/// </summary>
internal sealed class MergeBudget(long bytes)
{
    /// <summary>By the logarithm of the mean extent.</summary>
    private readonly long[] _reserved = new long[32];

    public void Reserve(RelocatedRun run) => _reserved[RankOf(run)] += run.SliceBytes;

    public bool TryTake(RelocatedRun run)
    {
        var (rank, cost) = (RankOf(run), run.SliceBytes);
        if (cost > Math.Max(0, bytes - _reserved.Take(rank).Sum())) return false;

        bytes -= cost;
        _reserved[rank] = Math.Max(0, _reserved[rank] - cost);
        return true;
    }

    private static int RankOf(RelocatedRun run) => BitOperations.Log2((uint)(run.Bytes / run.Extents.Count));
}
