using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Slices;
using Gateway.Replication.Store.History;

namespace Gateway.Replication.Store;

/// <summary>
/// Writes all rows of a snapshot into slices, has the nodes read them back, and records them in the journal. Then the journal may be
/// trimmed up to the previous checkpoint (quorum-protocol.md §10.2). The volume continues to work meanwhile. The old values that only the
/// journal has are written too.
/// </summary>
/// <remarks>What is written must add up to the hash of the snapshot. Otherwise the rows are damaged, and nothing is recorded.</remarks>
internal sealed class CheckpointWriter(IVolumeStore store, IRowStore rowStore, ISliceStorage slices, IJournal journal)
{
    /// <summary>Ok when the checkpoint is recorded and committed. Otherwise the manifest is null.</summary>
    public async Task<(StoreOutcome Outcome, Checkpoint? Manifest)> WriteAsync(CancellationToken cancellation)
    {
        var written = new List<SliceRef>();
        var (outcome, record) = await TryWriteSlicesAsync(written, cancellation);
        for (var i = 0; outcome == StoreOutcome.Ok && i < written.Count; i++)
            outcome = await slices.VerifySliceAsync(written[i], cancellation);

        if (outcome != StoreOutcome.Ok)
        {
            slices.Discard(written.ConvertAll(slice => slice.Id).ToArray());
            return (outcome, null);
        }

        // From here on entries may refer to the slices, whatever the outcome is. So they must not be discarded.
        outcome = await store.ExecuteAsync(record!, CancellationToken.None);
        if (outcome != StoreOutcome.Ok) return (outcome, null);

        var forget = new ForgetCheckpoints();
        outcome = await store.ExecuteAsync(forget, CancellationToken.None);

        // After a crash, the rows on the disk must still find their next entry.
        if (outcome == StoreOutcome.Ok && forget.OldestKept > 0 && await rowStore.FlushAsync()) journal.Trim(forget.OldestKept);
        return (outcome, record!.Manifest);
    }

    private async Task<(StoreOutcome Outcome, RecordCheckpoint? Record)> TryWriteSlicesAsync(
        List<SliceRef> written, CancellationToken cancellation)
    {
        try
        {
            return await WriteSlicesAsync(written, cancellation);
        }
        catch (LmdbException failure) when (failure.IsDamage)
        {
            // The rows have reported it, and are built again.
            return (StoreOutcome.Damaged, null);
        }
    }

    private async Task<(StoreOutcome Outcome, RecordCheckpoint? Record)> WriteSlicesAsync(
        List<SliceRef> written, CancellationToken cancellation)
    {
        using var snapshot = rowStore.OpenSnapshot();
        using var rows = snapshot.OpenCursor();
        var (outcome, sum) = await WriteAsync(rows, written, cancellation);
        if (outcome != StoreOutcome.Ok) return (outcome, null);
        if (!snapshot.Confirms(sum)) return (StoreOutcome.Damaged, null);
        if (written.Count > Checkpoint.SlicesMax) return (StoreOutcome.NoSpace, null);

        var manifest = new Checkpoint(
            snapshot.Position, snapshot.Count, snapshot.SetHash, SystemRows.ReadClock(snapshot).JournalBytes,
            written.Sum(slice => (long)slice.Length), [.. written]);
        if (HistoryRow.Find(snapshot) is not { } history) return (outcome, new RecordCheckpoint(manifest, []));

        var open = Moment.FindPresent(snapshot).Run;
        var runs = new List<SlicedRun>();
        for (var run = Math.Max(history.FirstRun, history.SlicedBefore); run <= open && outcome == StoreOutcome.Ok; run++)
        {
            if (snapshot.OpenRun(run) is not { } old) continue;
            var first = written.Count;
            (outcome, _) = await WriteAsync(old, written, cancellation);
            runs.Add(new SlicedRun(run, written[first..]));
            if (runs[^1].Slices.Count > Checkpoint.RunSlicesMax) outcome = StoreOutcome.NoSpace;
        }

        if (outcome != StoreOutcome.Ok) return (outcome, null);
        if (runs.Count > 0 && runs[^1].Number == open) manifest = manifest with { OpenRun = runs[^1] };
        return (outcome, new RecordCheckpoint(manifest, [.. runs.Where(run => run.Number != open)]));
    }

    private async Task<(StoreOutcome Outcome, RowSum Sum)> WriteAsync(
        IRowCursor rows, List<SliceRef> written, CancellationToken cancellation)
    {
        var slice = new CheckpointSlice();
        RowSum sum = default;
        for (var found = rows.Seek(default); found;)
        {
            slice.Clear();
            found = Fill(slice, rows);
            var bytes = slice.Finish();
            sum += slice.Sum();
            var (outcome, stored) = await slices.WriteCheckpointSliceAsync(bytes, cancellation);
            if (outcome != StoreOutcome.Ok) return (outcome, sum);
            written.Add(stored);
        }

        return (StoreOutcome.Ok, sum);
    }

    /// <summary>False when the cursor has reached the end. Otherwise it is at the first row that did not fit.</summary>
    private static bool Fill(CheckpointSlice slice, IRowCursor cursor)
    {
        while (slice.TryAdd(cursor.Key, cursor.Value))
        {
            if (!cursor.MoveNext()) return false;
        }

        return true;
    }
}
