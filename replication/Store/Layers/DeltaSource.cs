using Gateway.Replication.Journal;

namespace Gateway.Replication.Store.Layers;

/// <summary>What a store needs to write checkpoints as deltas.</summary>
/// <param name="ReadJournal">The committed entries behind one index and up to another. They end early where one cannot be read.</param>
/// <param name="AllowAsync">False while a gateway may run that cannot read deltas.</param>
public sealed record DeltaSource(
    Func<ulong, ulong, CancellationToken, IAsyncEnumerable<JournalEntry>> ReadJournal, Func<CancellationToken, Task<bool>> AllowAsync);
