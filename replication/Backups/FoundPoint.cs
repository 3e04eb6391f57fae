using System.Runtime.CompilerServices;
using Gateway.Replication.Journal;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.Replication.Backups;

/// <summary>A point whose chain can be read back to its beginning. Failures throw <see cref="BackupException"/>.</summary>
public sealed class FoundPoint
{
    private readonly StoredChain _chain;

    internal FoundPoint(StoredChain chain) => _chain = chain;

    public BackupPoint Point => _chain.Tip;

    public ObjectId Id => Point.Id;

    public VolumeBackup Backup => _chain.Backup;

    internal StoredChain Chain => _chain;

    /// <summary>Loads the catalog.</summary>
    /// <param name="catalog">Rows that nobody else uses. If they are from an earlier call, only what they lack is read.</param>
    /// <param name="openSpare">Returns more such rows. It is called once at most, when a pack is damaged. The caller disposes them.</param>
    public async Task<BackupSlices> OpenSlicesAsync(IRowStore catalog, Func<IRowStore> openSpare, CancellationToken cancellation)
    {
        var places = new Catalog(catalog);
        return new BackupSlices(Backup, places, openSpare) { Problem = await _chain.LoadCatalogAsync(places, cancellation) };
    }

    /// <summary>Fills empty rows with those of the point, and compares their hash.</summary>
    public async Task RebuildAsync(BackupSlices slices, IRowStore rows, CancellationToken cancellation)
    {
        try
        {
            var outcome = await _chain.Base!.RestoreAsync(new CheckedSlices(slices.Strict), rows, cancellation);
            if (outcome != StoreOutcome.Ok) throw Damaged(_chain.Points[0].Id, "has a checkpoint that does not match its hash");
            await ReplayAsync(rows, ReadJournalAsync(0, cancellation));
        }
        catch (BackupException error) when (error.Fault == BackupFault.Damaged && rows.Applied.Index == 0)
        {
            throw new BackupException(error.Fault, error.Message + PointSearch.Advise(_chain, _chain.Points[0].Id), error);
        }
        catch (Exception error) when (IsOfMalformedRows(error))
        {
            throw Inconsistent(error);
        }
    }

    /// <summary>The slices that the point says it has, and that its catalog lacks. For rows from <see cref="RebuildAsync"/>.</summary>
    public long CountUnlistedBytes(BackupSlices slices, IRowStore rows)
    {
        using var view = rows.OpenSnapshot();
        var ofCheckpoints = ReadCheckpoints(view).SelectMany(one => one.AllSlices).ToHashSet();
        var (page, missing) = (new SliceRef[4096], 0L);
        for (SliceId? after = null; SystemRows.ReadLiveSlices(view, after, page) is > 0 and var count; after = page[count - 1].Id)
            missing += page.Take(count).Where(IsUnlisted).Sum(one => (long)one.Length);
        return Math.Max(0, missing - Point.Content.UnsentBytes() - Point.Content.LostBytes);

        bool IsUnlisted(SliceRef slice) => !ofCheckpoints.Contains(slice) && slices.Catalog.Find(slice) is null;
    }

    /// <summary>The journal of the chain covers what rows at this position lack. Only a replay shows whether they belong to it.</summary>
    internal bool Covers(AppliedPosition position) =>
        position.Index > 0 && position.Index >= _chain.Base!.Position.Index && position.Index <= Point.Position.Index;

    /// <summary>The frames with the entries after an index. The first may also have earlier ones.</summary>
    internal async IAsyncEnumerable<byte[]> ReadJournalAsync(ulong after, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var frames = _chain.Points.Where(point => point.Point!.Position.Index > after).SelectMany(point => point.Point!.Journal);
        await foreach (var ((pack, _, _), content) in Backup.ReadFramesAsync(frames, cancellation))
        {
            if (content is null || JournalFrame.Read(content) is null)
                throw BackupException.Damaged(Backup.NameOfPack(pack), $"is missing or damaged{PointSearch.Advise(_chain, pack)}");
            yield return content;
        }
    }

    /// <summary>Makes earlier rows those of the point, and compares their hash. After a failure they are of no use.</summary>
    internal async Task ReplayAsync(IRowStore rows, IAsyncEnumerable<byte[]> frames)
    {
        // The hash at the end covers all rows, so those in the journal do not matter.
        var (replay, applied) = (new RowReplay(rows, int.MaxValue) { AcceptedThrough = ulong.MaxValue }, rows.Applied.Index);
        try
        {
            await foreach (var frame in frames)
            {
                var entries = JournalFrame.Read(frame) ?? throw Damaged(Id, "has a damaged journal");
                foreach (var entry in entries.Where(entry => entry.Index > applied)) Stage(replay, rows, entry);
            }

            replay.Publish();
        }
        catch (Exception error) when (IsOfMalformedRows(error))
        {
            throw Inconsistent(error);
        }

        if (rows.Applied != Point.Position || new RowSum(rows.Count, rows.SetHash) != Point.Rows)
            throw Damaged(Id, "does not match the hash of its rows");
    }

    // Row stores trust the rows of the store that they interpret. Here they may be forged, and only these rows are at stake.
    internal static bool IsOfMalformedRows(Exception error) =>
        error is InvalidDataException or InvariantException or ArgumentException or OverflowException or IndexOutOfRangeException;

    // A thread of the row store reads these rows, where a malformed one would end the process. So they must never get there.
    private static void Check(RowBatchReader rows)
    {
        while (rows.MoveNext())
        {
            if (rows.Change != RowChange.Put || rows.Key[0] != 0) continue;
            if (Snapshot.IsKey(rows.Key)) _ = Snapshot.Read(rows.Key, rows.Value);
            else if (rows.Key.SequenceEqual(HistoryRow.Key)) _ = HistoryRow.Read(rows.Value);
            else if (rows.Key.SequenceEqual(Moment.PresentKey)) _ = Moment.ReadPresent(rows.Value);
        }
    }

    internal static BackupException Inconsistent(Exception error) =>
        new(BackupFault.Damaged, $"the backup is inconsistent, or needs a newer version of Nasgate: {error.Message}", error);

    private static List<Checkpoint> ReadCheckpoints(IRowReader rows)
    {
        try
        {
            return Checkpoint.ReadAll(rows);
        }
        catch (InvariantException error)
        {
            throw Inconsistent(error);
        }
    }

    private BackupException Damaged(ObjectId point, string problem) => BackupException.Damaged(Backup.NameOfPoint(point), problem);

    private void Stage(RowReplay replay, IRowStore rows, JournalEntry entry)
    {
        if (!JournalChain.Follows(rows.Applied.Chain, entry)) throw Damaged(Id, $"has a gap in its journal at entry {entry.Index}");
        if (entry.Type == JournalEntryType.Transaction) Check(TransactionRecord.ReadRows(entry.Payload.Span));
        replay.Stage(entry);
    }

    /// <summary>For the slices of a checkpoint, which are read whole.</summary>
    private sealed class CheckedSlices(ISliceSource slices) : ISliceSource
    {
        public async ValueTask<StoreOutcome> ReadSliceAsync(
            SliceRef slice, int offset, Memory<byte> destination, CancellationToken cancellation)
        {
            var outcome = await slices.ReadSliceAsync(slice, offset, destination, cancellation);
            if (CheckpointSlice.TryRead(destination, out var batch)) Check(new RowBatchReader(batch.Span));
            return outcome;
        }
    }
}
