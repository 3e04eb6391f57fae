using System.Collections.Immutable;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;

namespace Gateway.Simulation.History;

/// <summary>Compares the copy of a gateway with what was recorded up to the entry that the copy has reached.</summary>
/// <param name="isLetGo">True if the history need not reach back to a time since the start of the run.</param>
internal sealed class CopyCheck(SimulatedJournal journal, SimulatedSlices slices, Func<TimeSpan, bool> isLetGo)
{
    /// <summary>Views of the history that were compared.</summary>
    public int Views { get; private set; }

    /// <summary>Checks H4: the history changes neither the rows of the file system nor what the rows say about themselves.</summary>
    public void CheckPresent(GatewayRows rows)
    {
        using var present = rows.OpenSnapshot();
        var recorded = journal.HistoryAt(present.Position.Index).Rows;
        var (count, setHash, found) = (0L, 0UL, 0);
        using var cursor = present.OpenCursor();
        for (var more = cursor.Seek(default); more; more = cursor.MoveNext())
        {
            count++;
            setHash = unchecked(setHash + RowHash.Of(cursor.Key, cursor.Value));
            if (SystemRows.IsSystem(cursor.Key)) continue;
            found++;
            if (!recorded.TryGetValue(cursor.Key.ToArray(), out var row) || !cursor.Value.SequenceEqual(row.Value))
                throw new ViolationException($"H4: row {Convert.ToHexString(cursor.Key)} is not as without a history");
        }

        if (found != recorded.Count) throw new ViolationException($"H4: {found} rows, without a history {recorded.Count}");
        if (present.Position == rows.Applied && (rows.Count, rows.SetHash) != (count, setHash))
            throw new ViolationException("H4: number and hash of the rows are not those of the rows");
        CheckOrder(present);
    }

    /// <param name="copy">Of the rows.</param>
    /// <param name="invariant">What is broken if a view is wrong.</param>
    public void CheckAll(SimulatedGateway copy, string invariant)
    {
        foreach (var second in RecordedBy(copy).Keys) Check(copy, second, invariant);
    }

    /// <inheritdoc cref="CheckAll"/>
    public void CheckOne(SimulatedGateway copy, Random random, string invariant)
    {
        var seconds = RecordedBy(copy);
        if (seconds.Count > 0) Check(copy, seconds.Keys.ElementAt(random.Next(seconds.Count)), invariant);
        CheckNamed(copy, invariant);
    }

    /// <summary>Checks the moments with names, which stay when the window has passed them.</summary>
    public void CheckNamed(SimulatedGateway copy, string invariant)
    {
        using var present = copy.Rows.OpenSnapshot();
        if (present.Position.Index < copy.AskedSince) return;
        foreach (var (name, rows) in journal.HistoryAt(present.Position.Index).Named)
        {
            var where = $"gateway {copy.Number}, entry {present.Position.Index}, {name}";
            if (Snapshot.Find(present, name) is not { } named) throw new ViolationException($"{invariant}: {where} is gone");
            Compare(copy, present, new Moment(0, named.Number, 0, named.Run), rows, where, invariant, isLetGo: false);
        }
    }

    private static void CheckOrder(IRowReader present)
    {
        if (HistoryRow.Find(present) is not { } history) return;
        var later = Moment.FindPresent(present);
        while (Moment.TryFindBefore(present, later.Second, out var earlier))
        {
            if (earlier.Number >= history.Floor && earlier.Number >= later.Number)
                throw new ViolationException($"H8: {earlier} is found at an earlier time than {later}");
            later = earlier;
        }
    }

    private ImmutableSortedDictionary<long, RecordedSecond> RecordedBy(SimulatedGateway copy)
    {
        using var present = copy.Rows.OpenSnapshot();
        return journal.HistoryAt(present.Position.Index).Seconds;
    }

    private void Check(SimulatedGateway copy, long second, string invariant)
    {
        using var present = copy.Rows.OpenSnapshot();
        if (present.Position.Index < copy.AskedSince) return;
        var recorded = journal.HistoryAt(present.Position.Index).Seconds[second];
        var where = $"gateway {copy.Number}, entry {present.Position.Index}, second {second}";
        if (!Moment.TryFindBefore(present, second + 1, out var moment) || moment.Second != second)
        {
            if (!isLetGo(recorded.ChangedAt)) throw new ViolationException($"{invariant}: {where} has no moment");
            return;
        }

        Compare(copy, present, moment, recorded.Rows, $"{where}, {moment}", invariant, isLetGo(recorded.ChangedAt));
    }

    private void Compare(
        SimulatedGateway copy, IRowSnapshot present, Moment moment, ImmutableSortedDictionary<byte[], RecordedRow> rows, string where,
        string invariant, bool isLetGo)
    {
        var outcome = HistoryOpening.Open(copy.Rows.OpenSnapshot, () => copy.Rows.OpenHistory(moment), moment, out var view);
        if (outcome == StoreOutcome.Pruned && isLetGo) return;
        if (outcome == StoreOutcome.Unavailable && (moment.Run < copy.WholeSince || IsMoving(copy, present, moment))) return;
        if (outcome == StoreOutcome.Unavailable && invariant == "H1") invariant = "H5";
        if (outcome != StoreOutcome.Ok) throw new ViolationException($"{invariant}: {where}: {outcome}");

        // What a late copy still shows may have been freed since.
        var isLate = present.Position.Index < journal.Committed;
        using (view) Compare(view!, rows, where, invariant, mustExist: !isLate);
        Views++;
    }

    // On a disk, a thread moves each full run from its table to a file, and a view looks for tables only behind the last file. After a
    // rebuild, files of later runs may be there already. Then a run before them cannot be read until it is in a file too.
    private static bool IsMoving(SimulatedGateway copy, IRowReader present, Moment from)
    {
        if (!copy.Rows.IsOnDisk) return false;
        for (var run = from.Run; run <= Moment.FindPresent(present).Run; run++)
        {
            if (!copy.Rows.HasRun(run)) return false;
        }

        return true;
    }

    private void Compare(
        IRowView view, ImmutableSortedDictionary<byte[], RecordedRow> rows, string where, string invariant, bool mustExist)
    {
        using var cursor = view.OpenCursor();
        var more = cursor.Seek(FileChange.Kept.AsSpan(0, 1));
        foreach (var (key, row) in rows)
        {
            if (!FileChange.Kept.Contains(key[0])) continue;
            if (!more || !cursor.Key.SequenceEqual(key) || !view.TryGet(key, out var value) || !value.SequenceEqual(cursor.Value))
                throw new ViolationException($"{invariant}: {where} lacks row {Convert.ToHexString(key)}");
            if (FileChange.ContentOf(value, slices, mustExist ? view : null) is not { } content)
                throw new ViolationException($"H2: {where}: {FileChange.SliceOf(value)} of row {Convert.ToHexString(key)} is not on enough nodes");
            if (!content.AsSpan().SequenceEqual(row.Content))
                throw new ViolationException($"{invariant}: {where} has a wrong row {Convert.ToHexString(key)}");
            more = cursor.MoveNext();
        }

        if (more && FileChange.Kept.Contains(cursor.Key[0]))
            throw new ViolationException($"{invariant}: {where} has row {Convert.ToHexString(cursor.Key)}, which did not exist");
    }
}
