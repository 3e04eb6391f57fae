using Gateway.Replication.Rows.History;

namespace Gateway.Replication.Rows;

/// <summary>Copies <see cref="FormerRows"/> over other rows, the way a checkpoint is loaded: the position comes last.</summary>
internal sealed class RowCopy(IRowStore target, RunFiles targetRuns)
{
    /// <param name="doubtsAll">A rebuild has failed, so new checkpoints are needed even if there are none yet.</param>
    public void Run(LmdbSnapshot source, RunFiles sourceRuns, bool doubtsAll)
    {
        target.Clear();
        CopyRows(source);
        CopyHistory(source, sourceRuns);

        // An earlier version did not add up its checkpoints.
        using var cursor = source.OpenCursor();
        if (doubtsAll || cursor.Seek(StoreKeys.Checkpoint) && cursor.Key.StartsWith(StoreKeys.Checkpoint))
            target.DoubtCheckpoints(source.Position.Index);
        target.Apply(new RowBatchReader(default), source.Position);
    }

    private void CopyRows(LmdbSnapshot source)
    {
        using var rows = source.OpenCursor();
        foreach (var batch in rows.ReadBatches()) target.Apply(new RowBatchReader(batch.Span), default);
    }

    // After the rows, because the files of runs that no history needs are deleted.
    private void CopyHistory(LmdbSnapshot source, RunFiles sourceRuns)
    {
        if (sourceRuns.All.Count > 0) target.DropRuns();
        foreach (var file in sourceRuns.All) Add(file.Enter()!);

        var open = Moment.FindPresent(source).Run;
        for (var run = LmdbHistory.OldestTable(open); run < open; run++)
        {
            if (source.HasTable(run) && !targetRuns.Has(run)) Add(source.OpenTable(run));
        }

        if (!source.HasTable(open)) return;
        using var oldValues = source.OpenRun(open)!;
        foreach (var batch in oldValues.ReadBatches())
        {
            target.StageRun(open, new RowBatchReader(batch.Span));
            target.Publish();
        }
    }

    private void Add(IRunReader runs)
    {
        try
        {
            targetRuns.Add(runs);
        }
        catch (LmdbException failure) when (failure.IsDamage || failure.IsOutOfOrder)
        {
            // A full run that is missing is loaded from the nodes. The present must not be given up for it.
        }
        finally
        {
            runs.Dispose();
        }
    }
}
