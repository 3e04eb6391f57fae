using Gateway.Replication.Journal;
using Gateway.Replication.Store;

namespace Gateway.Simulation.History;

/// <summary>
/// The journal of the volume, over all owners: what is committed stays, and of the rest some first part survives its owner. Remembers the
/// recorded history behind each entry.
/// </summary>
internal sealed class SimulatedJournal(FloorWatch floor) : IJournal
{
    private readonly List<(JournalEntry Entry, RecordedHistory After)> _entries = [];

    public ulong Epoch { get; private set; }

    public bool LeaseValid => true;

    /// <summary>Entries up to this one are gone.</summary>
    public ulong Base { get; private set; }

    /// <summary>Index of the last committed entry.</summary>
    public ulong Committed { get; private set; }

    /// <summary>Index of the last entry.</summary>
    public ulong Last => (ulong)_entries.Count;

    /// <summary>The chain of the last entry, which depends on all that ever happened to the rows.</summary>
    public ulong Chain => _entries.Count == 0 ? JournalChain.Origin : _entries[^1].Entry.Chain;

    /// <summary>With the changes of all mutations that ran, committed or not.</summary>
    public RecordedHistory History { get; set; } = RecordedHistory.Empty;

    public ulong Append(JournalEntryType type, ReadOnlyMemory<byte> payload)
    {
        // Other entries change no rows, and may come before changes that already ran.
        var after = type == JournalEntryType.Transaction ? History : HistoryAt(Last);
        _entries.Add((JournalChain.Follow(Last, Chain, Epoch, type, payload), after));
        return Last;
    }

    public void Trim(ulong index) => Base = Math.Max(Base, index);

    public ValueTask<bool> WaitLeaseAsync(CancellationToken cancellation) => ValueTask.FromResult(true);

    /// <summary>Commits up to so many entries more.</summary>
    public void Commit(int count)
    {
        for (; count > 0 && Committed < Last; count--) floor.Follow(_entries[(int)Committed++].Entry);
    }

    /// <summary>A new owner finds some of the entries that were not committed, and commits them with its first one.</summary>
    public void BeginEpoch(Random random)
    {
        var found = (int)Committed + random.Next((int)(Last - Committed) + 1);
        _entries.RemoveRange(found, _entries.Count - found);
        History = HistoryAt(Last);
        Epoch++;
        Append(JournalEntryType.EpochStart, new byte[] { 1 });
        Commit(int.MaxValue);
    }

    /// <summary>Up to so many committed entries behind an index.</summary>
    public List<JournalEntry> Read(ulong after, int countMax)
    {
        if (after < Base) throw new InvalidOperationException($"Entry {after + 1} is gone.");
        var count = Math.Min(countMax, (int)Committed - (int)after);
        return _entries.GetRange((int)after, count).ConvertAll(one => one.Entry);
    }

    /// <summary>The manifests of the checkpoints that replay can follow, newest first.</summary>
    public List<Checkpoint> FindCheckpoints() =>
    [
        .. _entries.Take((int)Committed).Skip((int)Base).Reverse()
            .Where(one => one.Entry.Type == JournalEntryType.Checkpoint)
            .Select(one => Checkpoint.Read(one.Entry.Payload.Span)!)
            .Where(manifest => manifest.Position.Index >= Base),
    ];

    /// <summary>What was recorded behind an entry.</summary>
    public RecordedHistory HistoryAt(ulong index) => index == 0 ? RecordedHistory.Empty : _entries[(int)index - 1].After;
}
