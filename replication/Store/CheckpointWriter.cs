using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Store.History;
using Gateway.Replication.Store.Layers;

namespace Gateway.Replication.Store;

/// <summary>
/// Writes the rows of a snapshot into slices, has the nodes read them back, and records them in the journal. Then the journal may be
/// trimmed up to the previous checkpoint (quorum-protocol.md §10.2). The volume continues to work meanwhile. The old values that only the
/// journal has are written too.
/// </summary>
/// <remarks>
/// A large volume gets a delta over the checkpoint before the last. So the two that are kept share no slice, and one lost slice never
/// costs both. A base must add up to the hash of the snapshot. Otherwise the rows are damaged, and nothing is recorded.
/// </remarks>
/// <param name="deltas">Null if every checkpoint is a base.</param>
internal sealed class CheckpointWriter(
    IVolumeStore store, IRowStore rows, ISliceStorage slices, IJournal journal, VolumeStoreOptions options, DeltaSource? deltas = null)
{
    /// <summary>A delta reads the journal. If that is so many times as large as the rows, a base is cheaper.</summary>
    private const int JournalPerRowsMax = 8;

    /// <summary>A short outage is not worth a base. But the nodes of a layer may stay away, while the journal grows.</summary>
    private const int MissesMax = 3;

    private int _misses;

    /// <summary>
    /// True if it is large enough for deltas, and they fit. The reserve of a full volume is enough only for a base, while each of the two
    /// checkpoints may double before it is merged. Until the nodes have reported their space, it counts as enough.
    /// </summary>
    public bool MayContinue(Checkpoint checkpoint) =>
        checkpoint.Bytes >= options.LayeredBytesMin && (slices.ContentSpace is null || slices.Space.AvailableBytes >= 4 * checkpoint.Bytes);

    /// <summary>Ok when the checkpoint is recorded and committed. Otherwise the manifest is null.</summary>
    /// <param name="doubtedThrough">A base up to this entry is not used again.</param>
    public async Task<(StoreOutcome Outcome, Checkpoint? Manifest)> WriteAsync(ulong doubtedThrough, CancellationToken cancellation)
    {
        var parent = FindParent(doubtedThrough) is { } found && deltas is not null && await deltas.AllowAsync(cancellation) ? found : null;
        var (outcome, record) = await TryWriteAsync(parent, cancellation);
        if (parent is not null && (outcome == StoreOutcome.Damaged || _misses >= MissesMax))
            (outcome, record) = await TryWriteAsync(parent: null, cancellation);
        if (record is null) return (outcome, null);

        // From here on entries may refer to the slices, whatever the outcome is. So they must not be discarded.
        outcome = await store.ExecuteAsync(record, CancellationToken.None);
        if (outcome != StoreOutcome.Ok) return (outcome, null);
        var forget = new ForgetCheckpoints();
        outcome = await store.ExecuteAsync(forget, CancellationToken.None);

        // After a crash, the rows on the disk must still find their next entry.
        if (outcome == StoreOutcome.Ok && forget.OldestKept > 0 && await rows.FlushAsync().WaitAsync(cancellation))
            journal.Trim(forget.OldestKept);
        return (outcome, record.Manifest);
    }

    /// <summary>
    /// For a volume that is too full for a third checkpoint, where removing files would only lengthen the journal. Frees the older one if
    /// the rows have become fewer than it has, and the nodes have read the newer one back.
    /// </summary>
    public async Task<bool> TryFreeOlderAsync(Func<ulong> doubtedThrough, CancellationToken cancellation)
    {
        List<Checkpoint> kept;
        long count;
        using (var snapshot = rows.OpenSnapshot()) (kept, count) = (Checkpoint.ReadAll(snapshot), snapshot.Count);
        if (kept is not [.., var older, var newer] || count >= older.Count || newer.BaseIndex <= doubtedThrough()) return false;
        foreach (var slice in newer.AllSlices)
        {
            if (await slices.VerifySliceAsync(slice, cancellation) != StoreOutcome.Ok) return false;
        }

        return newer.BaseIndex > doubtedThrough()
            && await store.ExecuteAsync(new ForgetCheckpoints(kept: 1), CancellationToken.None) == StoreOutcome.Ok;
    }

    private static async Task<List<SlicedRun>?> WriteRunsAsync(IRowSnapshot snapshot, LayerWriter writer)
    {
        var runs = new List<SlicedRun>();
        if (HistoryRow.Find(snapshot) is not { } history) return runs;
        var open = Moment.FindPresent(snapshot).Run;
        for (var run = Math.Max(history.FirstRun, history.SlicedBefore); run <= open; run++)
        {
            if (snapshot.OpenRun(run) is not { } old) continue;
            if (await writer.WriteAsync(old) is not { } written) return null;
            runs.Add(new SlicedRun(run, written.Slices));
        }

        return runs;
    }

    private Checkpoint? FindParent(ulong doubtedThrough)
    {
        using var snapshot = rows.OpenSnapshot();

        // Two have the same base if the first was committed after its writer had given up.
        if (Checkpoint.ReadAll(snapshot) is not [.., var parent, var last] || parent.BaseIndex == last.BaseIndex) return null;
        var journalBytes = SystemRows.ReadClock(snapshot).JournalBytes - parent.JournalBytes;
        return MayContinue(parent) && journalBytes <= JournalPerRowsMax * parent.Bytes && parent.BaseIndex > doubtedThrough ? parent : null;
    }

    private async Task<(StoreOutcome Outcome, RecordCheckpoint? Record)> TryWriteAsync(Checkpoint? parent, CancellationToken cancellation)
    {
        var writer = new LayerWriter(slices, cancellation);
        var record = await WriteSlicesAsync(parent, writer, cancellation);
        _misses = record is null && writer.MissesLayer ? _misses + 1 : 0;
        var outcome = writer.Outcome != StoreOutcome.Ok ? writer.Outcome
            : record is null ? StoreOutcome.Damaged
            : record.Fits ? StoreOutcome.Ok : StoreOutcome.NoSpace;
        writer.Keep(record?.AllSlices ?? []);
        for (var i = 0; outcome == StoreOutcome.Ok && i < writer.Written.Count; i++)
            outcome = await slices.VerifySliceAsync(writer.Written[i], cancellation);
        if (outcome == StoreOutcome.Ok) return (outcome, record);

        writer.Keep([]);
        return (outcome, null);
    }

    private async Task<RecordCheckpoint?> WriteSlicesAsync(Checkpoint? parent, LayerWriter writer, CancellationToken cancellation)
    {
        Checkpoint manifest;
        List<SlicedRun>? runs;
        try
        {
            using var snapshot = rows.OpenSnapshot();
            if (await WriteRowsAsync(snapshot, parent, writer, cancellation) is not { } written) return null;
            if ((runs = await WriteRunsAsync(snapshot, writer)) is null) return null;
            var open = Moment.FindPresent(snapshot).Run;
            manifest = written with { OpenRun = runs.Find(run => run.Number == open) };
            runs.RemoveAll(run => run.Number == open);
        }
        catch (LmdbException failure) when (failure.IsDamage)
        {
            // The rows have reported it, and are built again.
            return null;
        }

        return await LayerCompaction.RunAsync(manifest, writer, cancellation) is { } compact ? new RecordCheckpoint(compact, runs) : null;
    }

    private async Task<Checkpoint?> WriteRowsAsync(
        IRowSnapshot snapshot, Checkpoint? parent, LayerWriter writer, CancellationToken cancellation)
    {
        var manifest = new Checkpoint(snapshot.Position, snapshot.Count, snapshot.SetHash, SystemRows.ReadClock(snapshot).JournalBytes, []);
        if (parent is null)
        {
            using var cursor = snapshot.OpenCursor();
            return await writer.WriteAsync(cursor) is { } all && snapshot.Confirms(writer.Sum) ? manifest with { Layers = [all] } : null;
        }

        var delta = await new DeltaWriter(writer, snapshot, options.DeltaSortBytes, cancellation).WriteAsync(parent.Position, deltas!);
        return delta is null ? null : manifest with { Layers = [.. parent.Layers, delta], BaseIndex = parent.BaseIndex };
    }
}
