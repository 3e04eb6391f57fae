using Gateway.Replication.Owner.Members;
using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Spreading;
using Gateway.Replication.Store;

namespace Gateway.Replication.Owner;

/// <summary>State of a volume at one moment.</summary>
public sealed record VolumeStatus
{
    public required string Volume { get; init; }

    /// <summary>The number of file systems that the nodes are on; 0 unless all have reported theirs.</summary>
    public int Disks { get; init; }

    public required ulong Epoch { get; init; }

    /// <summary>"recovering", "waiting" (without the owner lease, because no majority answers), "serving" or "stopped".</summary>
    public required string State { get; init; }

    public required ulong CommitIndex { get; init; }

    public required ulong AppliedIndex { get; init; }

    /// <summary>The last journal entry that the newest checkpoint includes; 0 when there is no checkpoint.</summary>
    public required ulong CheckpointIndex { get; init; }

    public required long Rows { get; init; }

    public required TimeSpan LeaseRemaining { get; init; }

    /// <summary>As clients see it, independent of the number of copies.</summary>
    public required StoreSpace Space { get; init; }

    /// <summary>The part of the available space that the history has, or that the nodes are about to free.</summary>
    public long ReclaimableBytes { get; init; }

    public required long WrittenBytes { get; init; }

    public required long ReadBytes { get; init; }

    public required long HealedSlices { get; init; }

    public required long HealedBytes { get; init; }

    public required long OrphansFreed { get; init; }

    /// <summary>Live slices that this owner has looked for in the inventories of the nodes.</summary>
    public long ComparedSlices { get; init; }

    public required long ScrubbedBytes { get; init; }

    public required long ScrubRounds { get; init; }

    /// <summary>Slices whose bytes are stored in the journal because too few data nodes have them.</summary>
    public long SpilledSlices { get; init; }

    public long SpilledBytes { get; init; }

    /// <summary>Why slices are still spilled; empty when there are none.</summary>
    public string SpillReason { get; init; } = "";

    public required IReadOnlyList<NodeStanding> Nodes { get; init; }

    /// <summary>The gateway that reports this status; empty when the process always owns its volume.</summary>
    public string Gateway { get; init; } = "";

    /// <summary>"owner", "standby", "taking", "waiting" (for its next try), "starting" or "stopped".</summary>
    public string Role { get; init; } = "owner";

    /// <summary>The gateway that serves the volume, according to the control plane; null when none is known.</summary>
    public string? Owner { get; init; }

    /// <summary>Of a standby: a node that it reaches has heard an owner lately.</summary>
    public bool HearsOwner { get; init; }

    /// <summary>The address that this gateway gives for clients: host and port. Null when it is unknown.</summary>
    public string? OwnerAddress { get; init; }

    /// <summary>How long ago this gateway learned of the present epoch.</summary>
    public TimeSpan EpochAge { get; init; }

    /// <summary>The gateway that is wanted to own the volume; null for any.</summary>
    public string? Wanted { get; init; }

    /// <summary>Committed entries that a standby has not applied yet.</summary>
    public long BehindEntries { get; init; }

    /// <summary>How long a standby has been behind; 0 when it is caught up.</summary>
    public long BehindMilliseconds { get; init; }

    /// <summary>How this gateway became the owner the last time; null when it never was.</summary>
    public TakeoverReport? LastTakeover { get; init; }

    /// <summary>
    /// The reason why no gateway serves the volume, as a text that follows "waits for"; empty when a gateway serves it.
    /// </summary>
    public string Waits { get; init; } = "";

    /// <summary>Null if the volume keeps no history, or if another gateway owns it.</summary>
    public HistoryStatus? History { get; init; }

    /// <summary>Null unless the clock went back by a minute or more within the last day, or if another gateway owns the volume.</summary>
    public ClockStep? ClockStep { get; init; }

    /// <summary>Null unless this gateway has found its rows damaged within the last day.</summary>
    public RowDamage? RowDamage { get; init; }

    /// <summary>Status of a volume of which only the name is known.</summary>
    public static VolumeStatus Starting(string volume) =>
        VolumeStatusView.Unowned(volume, "starting", Peers.VolumePeers.None) with { Role = "starting" };

    /// <summary>The change of the members that is in progress; null when there is none.</summary>
    public ChangeProgress? Change { get; init; }

    /// <summary>Null if the volume is not spread, or if another gateway owns it.</summary>
    public LayoutStatus? Layout { get; init; }
}

/// <summary>How much of a volume's history is kept.</summary>
public sealed record HistoryStatus
{
    /// <summary>How long it is kept, in time in which the volume is served.</summary>
    public required TimeSpan Window { get; init; }

    /// <summary>History before this time cannot be read, except snapshots.</summary>
    public required DateTimeOffset Since { get; init; }

    /// <summary>Size of the files' content that only the window needs, as far as it was counted last.</summary>
    public required long Bytes { get; init; }

    /// <summary>The part of <see cref="Bytes"/> that does not give way to every writer.</summary>
    public long ProtectedBytes { get; init; }

    /// <summary>Those whose writes are refused to keep that part, the heaviest writer first.</summary>
    public IReadOnlyList<Author> RefusedWriters { get; init; } = [];

    /// <summary>Less is kept, because the nodes were nearly full.</summary>
    public required bool IsShortened { get; init; }

    /// <summary>Number of snapshots.</summary>
    public required int Names { get; init; }

    /// <summary>Size of the files' content that the present does not need, but snapshots do.</summary>
    public required long NamedBytes { get; init; }
}

/// <summary>State of one node, from the point of view of the owner.</summary>
public sealed record NodeStanding
{
    /// <summary>The <see cref="Problem"/> of a node that answers only small requests.</summary>
    public const string LargePacketsLost = "large packets are lost";

    public required string Node { get; init; }

    public required string Address { get; init; }

    /// <summary>The node votes and takes no slices.</summary>
    public required bool IsWitness { get; init; }

    /// <summary>The node is not a member yet.</summary>
    public required bool IsLearner { get; init; }

    /// <summary>The node stores trays, and has no journal.</summary>
    public bool IsNonVoting { get; init; }

    /// <summary>
    /// "up", "down", "silent" (connected, but has not answered for two seconds), "limbo", "stalled",
    /// "full", or "failed" (its device is broken and must be replaced).
    /// </summary>
    public required string State { get; init; }

    /// <summary>Why there is no link to the node that works, for display; empty when there is one.</summary>
    public string Problem { get; init; } = "";

    /// <summary>Up to this entry, the node's journal is durable and equal to the owner's.</summary>
    public required ulong MatchIndex { get; init; }

    /// <inheritdoc cref="Quorum.MemberProgress.IsBehind"/>
    public bool IsBehind { get; init; }

    /// <summary>The owner has not compared its slices since it came back, so it may lack more than <see cref="OwedSlices"/>.</summary>
    public bool IsUnchecked { get; init; }

    public required ulong CommitHint { get; init; }

    public required long OwedSlices { get; init; }

    public long OwedBytes { get; init; }

    /// <summary>When the last complete round of scrub ended.</summary>
    public DateTimeOffset? ScrubbedAt { get; init; }

    /// <summary>When the running round began, or else the last.</summary>
    public DateTimeOffset? ScrubBeganAt { get; init; }

    /// <summary>Bytes of slices that the node has not answered yet. Those that it refuses become owed.</summary>
    public long PendingBytes { get; init; }

    /// <inheritdoc cref="Disks.DiskKinds.NameOf"/>
    public string? DiskKind { get; init; }

    public required double LastAnswerSeconds { get; init; }

    /// <inheritdoc cref="NodePeer.AvailableBytes"/>
    public required long AvailableBytes { get; init; }

    public required long SliceCount { get; init; }

    public required long SliceBytes { get; init; }

    /// <summary>
    /// Number of damaged copies of slices that reads and scrub have found since the owner started, plus damaged journal entries
    /// that were found since the node started.
    /// </summary>
    public required long DamageFound { get; init; }

    public required long DamageRepaired { get; init; }

    /// <summary>Journal entries that are damaged at the moment, as far as the node knows.</summary>
    public required int DamagedEntries { get; init; }
}
