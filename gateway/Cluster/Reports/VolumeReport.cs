using System.Text.Json.Serialization;
using Gateway.Replication.Owner;

namespace Gateway.Cluster.Reports;

/// <summary>
/// The status of a volume, as scripts read it. Names, units and order must stay, also when <see cref="VolumeStatus"/> changes.
/// </summary>
internal sealed record VolumeReport
{
    /// <summary>While clients write, a standby and a node outside the fastest majority always lack some entries.</summary>
    public const int BehindEntriesMax = 2000;

    /// <summary>The name of the volume.</summary>
    public required string Name { get; init; }

    /// <summary>The number of the current ownership. It grows with each takeover.</summary>
    public required ulong Epoch { get; init; }

    /// <summary>"serving", "recovering", "waiting" (no quorum) or "stopped". For a standby, what it is doing.</summary>
    public required string State { get; init; }

    /// <summary>The name of the gateway that reports this.</summary>
    public string Gateway { get; init; } = "";

    /// <summary>This gateway's role: "owner", "standby", "taking", "waiting", "starting" or "stopped".</summary>
    public string Role { get; init; } = "owner";

    /// <summary>The gateway that serves the volume. Null if none is known.</summary>
    public string? Owner { get; init; }

    /// <summary>
    /// Where NFS clients find the volume, host and port: its service address, or the address of its gateway. Null if unknown.
    /// </summary>
    public string? Address { get; init; }

    /// <summary>The paths that NFS clients mount.</summary>
    public IReadOnlyList<string> Exports { get; init; } = [];

    /// <summary>The exports that admit no client at the address. Absent if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? ClosedExports { get; init => field = value is [] ? null : value; }

    /// <summary>The exports that need Kerberos or TLS.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ProtectedExport>? ProtectedExports { get; init => field = value is [] ? null : value; }

    /// <summary>The exports that NFS version 4 reaches: those that are not below another. Absent while that version is off.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Nfs4Exports { get; init; }

    /// <summary>A port mapper leads NFS clients to the owner. Absent from the view of another gateway.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? HasPortmap { get; init; }

    /// <summary>Committed journal entries that a standby has not applied.</summary>
    public long BehindEntries { get; init; }

    /// <summary>How long a standby has been behind. 0 when it is caught up.</summary>
    public long BehindMilliseconds { get; init; }

    /// <summary>Why clients could not use the volume at the gateway that reports this. Missing if they could.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Obstacle { get; init; }

    /// <summary>How this gateway last became the owner. Null if it never was.</summary>
    public TakeoverReport? LastTakeover { get; init; }

    /// <summary>What the volume is waiting for while no gateway serves it. Empty if one serves it, as far as is known.</summary>
    public string Waits { get; init; } = "";

    /// <summary>The last committed journal entry.</summary>
    public required ulong CommittedIndex { get; init; }

    /// <summary>The last journal entry that was applied to the rows.</summary>
    public required ulong AppliedIndex { get; init; }

    /// <summary>The journal entry of the latest checkpoint.</summary>
    public required ulong CheckpointIndex { get; init; }

    /// <summary>The remaining time of the owner's lease.</summary>
    public required double LeaseRemainingSeconds { get; init; }

    /// <summary>The capacity of the volume.</summary>
    public required long TotalBytes { get; init; }

    public required long AvailableBytes { get; init; }

    /// <summary>The part of the available space that the history has, or that the nodes are about to free.</summary>
    public long ReclaimableBytes { get; init; }

    public required long OwedSlices { get; init; }

    /// <summary>Slices kept in the journal because too few data nodes have them. Only with a witness.</summary>
    public long SpilledSlices { get; init; }

    /// <summary>The size of the spilled slices.</summary>
    public long SpilledBytes { get; init; }

    /// <summary>What the spilled slices wait for; empty if there are none.</summary>
    public string SpillReason { get; init; } = "";

    /// <summary>Damaged copies that reads, scrub and recovery have found since the start.</summary>
    public required long DamageFound { get; init; }

    public required long DamageRepaired { get; init; }

    /// <summary>The nodes of the volume.</summary>
    public required IReadOnlyList<NodeReport> Nodes { get; init; }

    /// <summary>The membership change in progress. Null if there is none.</summary>
    public ChangeReport? Change { get; init; }

    /// <summary>Absent if history is off, or if another gateway serves the volume.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public HistoryReport? History { get; init; }

    /// <summary>Absent unless the clock went back by a minute or more within the last day.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ClockStepReport? ClockStep { get; init; }

    /// <summary>Absent unless this gateway has found its copy of the metadata damaged within the last day.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RowDamageReport? RowDamage { get; init; }

    /// <summary>True if an administrator has closed the volume to clients. Absent otherwise.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsStopped { get; init; }

    /// <summary>The number of file systems that the nodes are on. Missing unless all have reported theirs.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Disks { get; init; }

    /// <summary>How the volume is spread. Missing if it is not, or if no owner reports it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public LayoutReport? Layout { get; init; }

    /// <summary>Whether a voter must get earlier entries before it can acknowledge a new one.</summary>
    public bool Lags(NodeReport node) => node.Votes() && (node.IsBehind || node.MatchIndex + BehindEntriesMax < CommittedIndex);
}

/// <summary>The clock of the gateway that serves a volume went back.</summary>
/// <param name="At">When the clock went back, by the corrected clock.</param>
/// <param name="Seconds">How far it went back.</param>
internal sealed record ClockStepReport(DateTimeOffset At, long Seconds);

/// <summary>Damage in a gateway's rows.</summary>
/// <param name="At">When the damage was found.</param>
/// <param name="IsKept">True if no rebuild from the nodes worked, so that the gateway's former copy is used again.</param>
internal sealed record RowDamageReport(DateTimeOffset At, bool IsKept);

/// <summary>The extent and size of a volume's history.</summary>
/// <param name="WindowSeconds">How long history is kept. Only time in which the volume is served counts.</param>
/// <param name="Since">The earliest time that can be read.</param>
/// <param name="Bytes">The space that only the history uses.</param>
/// <param name="IsShortened">History was shortened because space is low.</param>
/// <param name="Snapshots">The number of snapshots.</param>
/// <param name="SnapshotBytes">The space that only snapshots use.</param>
/// <param name="ProtectedBytes">The part of the history that does not give way to every writer when space is short.</param>
/// <param name="RefusedWriters">Up to five authors whose writes are refused to keep that part, the heaviest writer first.</param>
internal sealed record HistoryReport(
    long WindowSeconds, DateTimeOffset Since, long Bytes, bool IsShortened, int Snapshots, long SnapshotBytes, long ProtectedBytes = 0,
    IReadOnlyList<string>? RefusedWriters = null);

/// <summary>The progress of a change of a volume's members.</summary>
internal sealed record ChangeReport
{
    /// <summary>"learning", "joining", "copying" or "ending".</summary>
    public required string Phase { get; init; }

    /// <summary>The members after the change.</summary>
    public required IReadOnlyList<string> Members { get; init; }

    /// <summary>The bytes that remain to be copied.</summary>
    public required long BytesLeft { get; init; }

    /// <summary>The rate of copying.</summary>
    public required double BytesPerSecond { get; init; }

    /// <summary>The estimated time left. Null if unknown.</summary>
    public double? SecondsLeft { get; init; }

    /// <summary>What the change is waiting for.</summary>
    public required string Reason { get; init; }
}

/// <summary>The status of one node of a volume.</summary>
internal sealed record NodeReport
{
    /// <summary>The address of a node of <c>nasgate up</c>.</summary>
    public const string InProcess = "in process";

    /// <summary>The name of the node.</summary>
    public required string Id { get; init; }

    /// <summary>Where the gateway reaches the node.</summary>
    public required string Address { get; init; }

    /// <summary>
    /// "member", "witness" (votes, stores no content), "storage" (stores content, does not vote) or "learner" (not a member yet).
    /// </summary>
    public string Role { get; init; } = "member";

    /// <summary>
    /// "up", "down", "silent" (connected, no reply for two seconds), "limbo", "stalled", "full" or "failed" (disk error).
    /// </summary>
    public required string State { get; init; }

    /// <summary>Why the gateway has no link to the node. Empty if it has one.</summary>
    public string Problem { get; init; } = "";

    /// <summary>The last journal entry that the node is known to have on disk.</summary>
    public required ulong MatchIndex { get; init; }

    /// <summary>It must get earlier journal entries before it can acknowledge a new one. Missing otherwise.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsBehind { get; init; }

    /// <summary>Its slices have not been compared since it came back, so it may lack more than it is owed. Missing otherwise.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsUnchecked { get; init; }

    /// <summary>The last committed journal entry that the node has.</summary>
    public required ulong CommittedIndex { get; init; }

    public required long OwedSlices { get; init; }

    /// <summary>Bytes of slices that were sent to the node and are not acknowledged yet. Those that it refuses become owed.</summary>
    public long PendingBytes { get; init; }

    /// <summary>The time since the node last replied.</summary>
    public required double LastAnswerSeconds { get; init; }

    public required long AvailableBytes { get; init; }

    public required long DamageFound { get; init; }

    public required long DamageRepaired { get; init; }

    /// <summary>When scrub last finished reading everything on the node. Missing before that.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public DateTimeOffset? ScrubbedAt { get; init; }

    /// <summary>When the running round of scrub began, or else the last one. Missing before the first.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public DateTimeOffset? ScrubBeganAt { get; init; }

    /// <summary>"ssd" or "hdd". Missing if it is unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? DiskKind { get; init; }

    /// <summary>Whether the gateway that reports this gets replies from it, whatever they are.</summary>
    public bool IsReached() => State is not ("down" or "silent");

    /// <summary>It answers small requests only, so it can store nothing.</summary>
    public bool LosesLargePackets() => Problem == NodeStanding.LargePacketsLost;

    public bool Votes() => Role is "member" or "witness";
}
