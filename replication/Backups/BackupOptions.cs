using Gateway.Replication.Rows;

namespace Gateway.Replication.Backups;

/// <summary>What a backup keeps, and the sizes that tests make smaller.</summary>
public sealed record BackupOptions
{
    /// <summary>Opens the filter for the rows of a goal. It returns null if the volume has never left anything out.</summary>
    public Func<IRowReader, IContentFilter?> Filter { get; init; } = _ => null;

    /// <summary>The backup may keep more: see <see cref="RetentionPolicy.Continue"/>.</summary>
    public RetentionPolicy Retention { get; init; } = RetentionPolicy.Default;

    /// <summary>Limits what is sent; null for no limit.</summary>
    public RateLimit? Rate { get; init; }

    /// <summary>Between two points.</summary>
    public TimeSpan Period { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>A pack is closed at this size. With one more frame it must fit into 24 MiB.</summary>
    internal int PackBytes { get; init; } = 16 << 20;

    /// <summary>A restore reads all points of a chain.</summary>
    internal int ChainPointsMax { get; init; } = 2000;

    /// <summary>A chain with changes ends at this age, so that what was deleted expires.</summary>
    internal TimeSpan ChainAgeMax { get; init; } = TimeSpan.FromDays(7);

    /// <summary>A chain with less journal does not end for a newer checkpoint.</summary>
    internal long ChainJournalBytesMin { get; init; } = 256 << 20;

    /// <summary>Each point lists the kept chains. Beyond this number, neighbours are kept as one.</summary>
    internal int KeptChainsMax { get; init; } = 64;

    /// <summary>The most that the age grows from one writer to the next, whatever their clocks say.</summary>
    internal TimeSpan ClockStepMax { get; init; } = TimeSpan.FromDays(7);

    internal BackupRules Rules { get; init; } = new();

    /// <summary>A pack is not compacted to gain less.</summary>
    internal int WasteBytesMin => PackBytes / 8;
}

/// <summary>Rules that the simulator switches off, to show that it finds the loss. Others it breaks in its target.</summary>
internal sealed record BackupRules
{
    public bool SparesHigherWriters { get; init; } = true;

    public bool ComparesJournals { get; init; } = true;

    public bool ComparesChecksums { get; init; } = true;

    public bool ExpiresBySuccessor { get; init; } = true;

    public bool NeedsWholeSuccessor { get; init; } = true;

    public bool LooksUpLowerIds { get; init; } = true;

    public bool ForgetsUnnamedPacks { get; init; } = true;
}
