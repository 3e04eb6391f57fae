namespace Gateway.Replication.Trays;

/// <summary>What the owner knows of a storage node when it places trays.</summary>
public sealed record NodeFacts(StorageNode Node, Presence Presence)
{
    public string Name => Node.Name;

    /// <summary>Its share of the free space of its file system.</summary>
    public long FreeBytes { get; init; }

    /// <summary>It is on an SSD, and its host has a spinning disk too. So it is kept for the journal and small slices.</summary>
    public bool IsFastTier { get; init; }

    /// <summary>Free space of the fast tier that is left to journal, rows and etcd. It is not in <see cref="FreeBytes"/>.</summary>
    public long HeadroomBytes { get; init; }

    /// <summary>What it must free before it has space: for its reserve, and for what it is owed.</summary>
    public long LackingBytes { get; init; }

    public long UsedBytes { get; init; }

    /// <summary>Its share of the size of its file system; 0 while it is down.</summary>
    public long TotalBytes { get; init; }

    public long OwedBytes { get; init; }

    /// <summary>Its file system; empty if unknown.</summary>
    public Guid Disk { get; init; }

    /// <summary>It has a journal from before a forced recovery, so it must never vote (quorum-protocol.md §8.7).</summary>
    public bool HasOldJournal { get; init; }

    /// <summary>It keeps what it has, and may get more.</summary>
    public bool Stays => Node.State == StorageState.Active && Presence != Presence.Gone;

    public bool Answers => Presence is Presence.Up or Presence.Slow;
}

/// <summary>From best to worst.</summary>
public enum Presence
{
    Up,

    /// <summary>It has a link, but has not answered in time.</summary>
    Slow,
    Down,

    /// <summary>Its content is to be rebuilt elsewhere: it is lost, its disk has failed, or it has been away for long.</summary>
    Gone,
}
