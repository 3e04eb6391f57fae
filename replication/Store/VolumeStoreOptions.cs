namespace Gateway.Replication.Store;

/// <summary>Bounds of a <c>VolumeStore</c>.</summary>
public sealed record VolumeStoreOptions
{
    /// <summary>Mutations accepted and not yet completed; more callers wait their turn.</summary>
    public int MutationsPendingMax { get; init; } = 16384;

    /// <summary>
    /// Entries appended and not yet committed. Few: while they are under way the next batch gathers, which is what
    /// makes the group commit.
    /// </summary>
    public int EntriesInFlightMax { get; init; } = 8;

    /// <summary>
    /// Committed entries that wait to be applied, in bytes of payload, before replay is asked to pause.
    /// </summary>
    public long ReplayBytesMax { get; init; } = 16 << 20;

    /// <summary>A mutation or a read that waits longer completes as <see cref="StoreOutcome.Unavailable"/>.</summary>
    public TimeSpan UnavailableAfter { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Journal payload since the last checkpoint that makes the next one due, at least; a sixteenth of the volume's
    /// space where that is less, because the journal behind two checkpoints has to fit.
    /// </summary>
    public long CheckpointBytesMin { get; init; } = 256 << 20;

    /// <summary>The same as a share of the last checkpoint's bytes; the larger of both counts.</summary>
    public double CheckpointShare { get; init; } = 0.25;

    /// <summary>False if checkpoints are written only on request.</summary>
    public bool SchedulesCheckpoints { get; init; } = true;

    /// <summary>A checkpoint of at least so many bytes is continued with deltas.</summary>
    public long LayeredBytesMin { get; init; } = 32 << 20;

    /// <summary>The memory in which the keys of a delta are sorted.</summary>
    public long DeltaSortBytes { get; init; } = 32 << 20;

    /// <summary>In a pause, a checkpoint is written up to so many bytes of journal early, but not within as many of the last one.</summary>
    public long CheckpointEarlyBytes { get; init; } = 128 << 20;

    /// <summary>A checkpoint of at least so many bytes is replaced in a pause when more than half of its rows are gone.</summary>
    public long CheckpointShrunkBytesMin { get; init; } = 16 << 20;

    /// <summary>
    /// In a long pause, checkpoints are written until the journal takes less of a node's disk than this, or than the last checkpoint.
    /// </summary>
    public long JournalRestBytes { get; init; } = 16 << 20;

    /// <summary>
    /// A run of old values is full when it has so many bytes. Together they become one slice in most cases.
    /// </summary>
    public long RunBytes { get; init; } = 4 << 20;

    /// <summary>Every so many entries the set hash of the rows is recorded for comparison.</summary>
    public int StateHashEvery { get; init; } = 10_000;

    /// <summary>Recorded hashes of the rows up to this entry may be wrong, and are not compared. 0 for none.</summary>
    public ulong HashesAcceptedThrough { get; init; }
}
