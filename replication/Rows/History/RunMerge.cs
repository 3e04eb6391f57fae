using System.Diagnostics;

namespace Gateway.Replication.Rows.History;

/// <summary>Makes one file of neighbours. A view looks into all files since its moment, so there must be few.</summary>
/// <param name="files">All files.</param>
/// <param name="giveWay">Leaves the disk and the processor to others for a time. False if the merge is to end.</param>
internal sealed class RunMerge(RunFiles files, Func<TimeSpan, bool> giveWay)
{
    /// <summary>So many neighbours of a size become one.</summary>
    private const int FilesCount = 8;

    /// <summary>A file is dropped as a whole, so it must not have too many runs.</summary>
    private const uint RunsMax = 64;

    /// <summary>Old values that are merged before the others have their turn.</summary>
    private const int Step = 1000;

    /// <summary>Merges once. False if there is nothing to merge, or if the merge was ended.</summary>
    public bool TryRun(HistoryRow history, SnapshotTable named)
    {
        if (Find(history.SlicedBefore) is not { } merged) return false;
        using var writer = new RunFileWriter(files, "merged.tmp");
        if (!TryWrite(merged, history.Floor, named, writer)) return false;
        files.Replace(merged, writer.Finish(merged[0].First, merged[^1].Last));
        return true;
    }

    // A checkpoint still needs the runs that are not in slices one by one.
    private RunFile[]? Find(uint slicedBefore)
    {
        var all = files.All;
        for (var at = 0; at + FilesCount <= all.Count; at++)
        {
            var runs = all[at].Runs;
            var found = all.Skip(at).Take(FilesCount).ToArray();
            var areNeighbours = found.Index().All(file =>
                file.Item.Runs == runs && file.Item.First == found[0].First + runs * (uint)file.Index);
            if (runs < RunsMax && areNeighbours && found[^1].Last < slicedBefore) return found;
        }

        return null;
    }

    private bool TryWrite(RunFile[] merged, uint floor, SnapshotTable named, RunFileWriter writer)
    {
        var began = Stopwatch.GetTimestamp();
        using var oldValues = new MergedRuns(Array.ConvertAll(merged, file => file.Enter()!));
        var needed = new NeededOldValues(floor, named);
        for (var count = 1; oldValues.MoveNext(); count++)
        {
            if (needed.IsNeeded(oldValues.Key)) writer.Add(oldValues.Key, oldValues.Value);
            if (count % Step != 0) continue;
            if (!giveWay(Stopwatch.GetElapsedTime(began))) return false;
            began = Stopwatch.GetTimestamp();
        }

        return true;
    }
}
