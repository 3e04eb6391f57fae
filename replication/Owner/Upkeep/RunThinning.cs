using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>
/// Takes old values that no view needs out of the runs on the nodes. Behind the floor, only snapshots can be read.
/// </summary>
/// <remarks>
/// Each run stays by itself, even without any old value: a gateway may have some of the runs already, and loads only the others. One call
/// at a time.
/// </remarks>
internal sealed class RunThinning(IRowStore rows, IVolumeStore store, ISliceStorage slices)
{
    /// <summary>So much is read in a step, unless a single run has more.</summary>
    private const long StepBytesMax = 4 << 20;

    private const uint StepRunsMax = 100;

    private List<Snapshot> _names = [];

    /// <summary>Earlier runs have only what is needed.</summary>
    private uint _next;

    /// <summary>Thins the next runs.</summary>
    public async Task StepAsync(CancellationToken cancellation)
    {
        if (!slices.HasEnoughNodes) return;
        var (runs, floor, end) = FindNext();
        var read = 0L;
        foreach (var run in runs)
        {
            var bytes = run.Slices.Sum(slice => (long)slice.Length);
            if (read > 0 && read + bytes > StepBytesMax) return;
            if (!await TryThinAsync(run, bytes, floor, cancellation)) return;
            read += bytes;
            _next = run.Number + 1;
        }

        _next = end;
    }

    private (List<SlicedRun> Runs, uint Floor, uint End) FindNext()
    {
        using var present = rows.OpenSnapshot();
        if (HistoryRow.Find(present) is not { } history) return ([], 0, 0);

        // When a name has gone, there may be more to take out behind it.
        var names = Snapshot.ReadAll(present);
        foreach (var gone in _names.ExceptBy(names.Select(named => named.Number), named => named.Number))
            _next = Math.Min(_next, gone.Run);
        _names = names;
        _next = Math.Max(_next, history.FirstRun);
        var end = Math.Min(Math.Min(history.FloorRun, history.SlicedBefore), _next + StepRunsMax);
        return end <= _next ? ([], 0, _next) : (SlicedRun.ReadAll(present, _next, end), history.Floor, end);
    }

    // False if that must be tried again later.
    private async Task<bool> TryThinAsync(SlicedRun run, long bytes, uint floor, CancellationToken cancellation)
    {
        if (!TryOpenEarlier(run.Number, out var earlier)) return false;
        var thinned = new ThinnedRun(floor, new SnapshotTable(_names));
        using (earlier)
        {
            foreach (var slice in run.Slices)
            {
                var (outcome, part) = await CheckpointSlice.ReadAsync(slice, slices, cancellation);
                if (outcome != StoreOutcome.Ok) return outcome == StoreOutcome.Damaged;
                thinned.Add(part, earlier);
                if (!thinned.IsWorthIt(bytes)) return true;
            }
        }

        return await TryReplaceAsync(run, thinned.Finish(), cancellation);
    }

    // This gateway knows what has changed between the last name before a run and the run.
    private bool TryOpenEarlier(uint run, out IHistoryView? view)
    {
        view = null;
        if (_names.FindLast(named => named.Run < run) is not { } last) return true;
        view = (IHistoryView?)rows.OpenHistory(new Moment(0, last.Number, 0, last.Run));
        return view is not null;
    }

    private async Task<bool> TryReplaceAsync(SlicedRun run, IReadOnlyList<byte[]> parts, CancellationToken cancellation)
    {
        var written = new List<SliceRef>();
        var outcome = StoreOutcome.Ok;
        for (var part = 0; part < parts.Count && outcome == StoreOutcome.Ok; part++)
        {
            (outcome, var slice) = await slices.WriteCheckpointSliceAsync(parts[part], cancellation);
            if (outcome != StoreOutcome.Ok) continue;
            written.Add(slice);
            outcome = await slices.VerifySliceAsync(slice, cancellation);
        }

        if (outcome != StoreOutcome.Ok)
        {
            slices.Discard(written.ConvertAll(slice => slice.Id).ToArray());
            return false;
        }

        // From here on entries may refer to the slices, whatever the outcome is.
        var replace = new ReplaceRun(run, new SlicedRun(run.Number, written));
        return await store.ExecuteAsync(replace, CancellationToken.None) == StoreOutcome.Ok;
    }
}
