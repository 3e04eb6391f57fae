using System.Buffers.Binary;
using System.Text;
using Gateway.Replication.Control;
using Gateway.Replication.Journal;
using Gateway.Replication.Quorum;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.Replication.Salvage;

/// <summary>What one pass over the journal of a copy finds out, without building the rows.</summary>
public sealed class JournalScan
{
    private readonly List<Checkpoint> _checkpoints = [];

    /// <summary>All entries after this one were read.</summary>
    private ulong _intactAfter;

    private JournalScan(ISurveyedCopy copy) => (Copy, _intactAfter) = (copy, copy.Head.BaseIndex);

    public ISurveyedCopy Copy { get; }

    /// <summary>The last control record in the journal; null if those are trimmed.</summary>
    public VolumeRecord? Record { get; private set; }

    /// <summary>The last value of the <see cref="RecordsRow"/>; null if there is none, or if a later one may be unreadable.</summary>
    public byte[]? Records { get; private set; }

    /// <summary>The time of the last transaction; null if the journal has none.</summary>
    public DateTimeOffset? LastChange { get; private set; }

    public bool IsDamaged => _intactAfter > Copy.Head.BaseIndex;

    /// <summary>The checkpoints from which the journal can be replayed to its end, the newest first.</summary>
    internal IEnumerable<Checkpoint> Checkpoints =>
        _checkpoints.Where(checkpoint => checkpoint.Position.Index >= _intactAfter).Reverse();

    /// <param name="holders">The copies from which slices of a checkpoint may be read.</param>
    /// <exception cref="InvalidDataException">An entry is of a newer format.</exception>
    public static async Task<JournalScan> RunAsync(ISurveyedCopy copy, IReadOnlyList<ISurveyedCopy> holders, CancellationToken cancellation)
    {
        var scan = new JournalScan(copy);
        await ReadAsync(copy, copy.Head.BaseIndex, scan.Note, cancellation);
        if (scan.Records is not null || scan._intactAfter == 0) return scan;

        foreach (var checkpoint in scan.Checkpoints)
        {
            if (await checkpoint.ReadFirstRowsAsync(ReaderOf(holders), cancellation) is not { } rows) continue;

            scan.NoteRecords(new RowBatchReader(rows.Span));
            break;
        }

        return scan;
    }

    /// <param name="note">Gets each index in order, with null for a damaged entry.</param>
    internal static async Task ReadAsync(ISurveyedCopy copy, ulong after, Action<ulong, JournalEntry?> note, CancellationToken cancellation)
    {
        for (var index = after + 1; index <= copy.Head.Last.Index;)
        {
            cancellation.ThrowIfCancellationRequested();
            var entries = await copy.ReadEntriesAsync(index, cancellation);
            if (entries.IsEmpty) note(index++, null);
            for (var at = 0; at < entries.Length; at++) note(index++, entries.Span[at]);
        }
    }

    /// <summary>Reads each slice from the first copy that has it intact.</summary>
    internal static BatchReader ReaderOf(IReadOnlyList<ISurveyedCopy> holders) => async (slice, cancellation) =>
    {
        foreach (var holder in holders)
        {
            if (await holder.ReadSliceAsync(slice, cancellation) is { } bytes && CheckpointSlice.TryRead(bytes, out var rows)) return rows;
        }

        return null;
    };

    private void Note(ulong index, JournalEntry? entry)
    {
        switch (entry?.Type)
        {
            case null:
                (_intactAfter, Records) = (index, null);
                break;
            case JournalEntryType.EpochStart or JournalEntryType.Config:
                Record = ControlJson.Read<VolumeRecord>(Encoding.UTF8.GetString(entry.Payload.Span)) ?? Record;
                break;
            case JournalEntryType.Checkpoint when Checkpoint.Read(entry.Payload.Span) is { } checkpoint:
                _checkpoints.Add(checkpoint);
                break;
            case JournalEntryType.Transaction:
                NoteClock(TransactionRecord.ReadRows(entry.Payload.Span));
                NoteRecords(TransactionRecord.ReadRows(entry.Payload.Span));
                break;
        }
    }

    // Every transaction begins with the clock.
    private void NoteClock(RowBatchReader rows)
    {
        if (rows.MoveNext() && rows.Key.SequenceEqual(StoreKeys.Clock))
            LastChange = DateTimeOffset.FromUnixTimeMilliseconds(BinaryPrimitives.ReadInt64LittleEndian(rows.Value) / 1_000_000);
    }

    private void NoteRecords(RowBatchReader rows)
    {
        while (rows.MoveNext())
        {
            if (rows.Change == RowChange.Put && rows.Key.SequenceEqual(StoreKeys.Records)) Records = rows.Value.ToArray();
        }
    }
}
