using Gateway.Replication.Journal;
using Gateway.Replication.Slices;

namespace Gateway.Replication.Store;

/// <summary>What the nodes have for a rebuild of the rows: checkpoints, and the journal up to a fixed entry.</summary>
internal interface IRebuildSource
{
    /// <summary>The row batch in a slice of a checkpoint; null if no node returns it intact.</summary>
    Task<ReadOnlyMemory<byte>?> ReadRowsAsync(SliceRef slice, CancellationToken cancellation);

    /// <summary>Passes on all entries after one, in order. False if one of them cannot be read.</summary>
    Task<bool> ReadJournalAsync(ulong after, Action<JournalEntry> note, CancellationToken cancellation);
}
