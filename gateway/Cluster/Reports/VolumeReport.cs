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

    public required string Name { get; init; }

    public required ulong Epoch { get; init; }

    /// <summary>"serving", "recovering", "waiting" (no quorum), "stopped"; for a standby, what it is doing.</summary>
    public required string State { get; init; }

    /// <summary>The gateway that reports this.</summary>
    public string Gateway { get; init; } = "";

    /// <summary>"owner", "standby", "taking", "waiting" (for its next attempt), "starting" or "stopped".</summary>
    public string Role { get; init; } = "owner";

    /// <summary>The gateway that serves the volume; null if none is known.</summary>
    public string? Owner { get; init; }

    /// <summary>
    /// Where NFS clients find the volume, host and port: its service address, or the address of its gateway. Null if unknown.
    /// </summary>
    public string? Address { get; init; }

    /// <summary>What clients mount at this address.</summary>
    public IReadOnlyList<string> Exports { get; init; } = [];

    /// <summary>Those of them that need Kerberos or TLS; absent if none does.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ProtectedExport>? ProtectedExports { get; init => field = value is [] ? null : value; }

    /// <summary>Whether a port mapper leads clients to the owner; absent from the view of another gateway.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? HasPortmap { get; init; }

    /// <summary>Committed entries that a standby has not applied.</summary>
    public long BehindEntries { get; init; }

    /// <summary>How long a standby has been behind; 0 when it is caught up.</summary>
    public long BehindMilliseconds { get; init; }

    /// <summary>Why clients could not use the volume at this gateway now, as a text that follows its name. Missing if they could.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Obstacle { get; init; }

    /// <summary>How this gateway last became the owner; null when it never was.</summary>
    public TakeoverReport? LastTakeover { get; init; }

    /// <summary>What the volume waits for while no gateway serves it. Empty if one serves it, as far as is known.</summary>
    public string Waits { get; init; } = "";

    /// <summary>Index of the last committed journal entry.</summary>
    public required ulong CommittedIndex { get; init; }

    /// <summary>Index of the last journal entry that the rows contain.</summary>
    public required ulong AppliedIndex { get; init; }

    public required ulong CheckpointIndex { get; init; }

    public required double LeaseRemainingSeconds { get; init; }

    public required long TotalBytes { get; init; }

    public required long AvailableBytes { get; init; }

    /// <summary>The part of the available space that the history has, or that the nodes are about to free.</summary>
    public long ReclaimableBytes { get; init; }

    public required long OwedSlices { get; init; }

    /// <summary>Slices whose bytes are in the journal, because too few data nodes have them (only in volumes with a witness).</summary>
    public long SpilledSlices { get; init; }

    public long SpilledBytes { get; init; }

    /// <summary>What the spilled slices wait for; empty if there are none.</summary>
    public string SpillReason { get; init; } = "";

    /// <summary>Damaged copies that reads, scrub and recovery have found since the start.</summary>
    public required long DamageFound { get; init; }

    public required long DamageRepaired { get; init; }

    public required IReadOnlyList<NodeReport> Nodes { get; init; }

    /// <summary>The change of members that is in progress; null for none.</summary>
    public ChangeReport? Change { get; init; }

    /// <summary>The volume's history; absent if it is off, or if another gateway serves the volume.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public HistoryReport? History { get; init; }

    /// <summary>Missing unless the clock went back by a minute or more within the last day.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ClockStepReport? ClockStep { get; init; }

    /// <summary>Missing unless this gateway has found its rows damaged within the last day.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RowDamageReport? RowDamage { get; init; }

    /// <summary>An administrator has closed the volume to clients. Missing otherwise.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsStopped { get; init; }

    /// <inheritdoc cref="Replication.Owner.VolumeStatus.Disks"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Disks { get; init; }

    /// <summary>Missing unless the volume is spread and this gateway serves it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public LayoutReport? Layout { get; init; }

    /// <summary>Whether a voter must get earlier entries before it can acknowledge a new one.</summary>
    public bool Lags(NodeReport node) => node.Votes() && (node.IsBehind || node.MatchIndex + BehindEntriesMax < CommittedIndex);
}

/// <summary>The clock of the gateway that serves a volume went back.</summary>
/// <param name="At">When, by the clock afterwards.</param>
/// <param name="Seconds">By how much.</param>
internal sealed record ClockStepReport(DateTimeOffset At, long Seconds);

/// <summary>Damage in a gateway's rows.</summary>
/// <param name="At">When it was found.</param>
/// <param name="IsKept">No rebuild from the nodes worked, so the former rows are used again.</param>
internal sealed record RowDamageReport(DateTimeOffset At, bool IsKept);

/// <summary>The extent and size of a volume's history.</summary>
/// <param name="WindowSeconds">How long it is kept, in seconds in which the volume is served.</param>
/// <param name="Since">The earliest time that can be read.</param>
/// <param name="Bytes">Size of the content that only the window needs.</param>
/// <param name="IsShortened">Less is kept, because the nodes were nearly full.</param>
/// <param name="Snapshots">The number of snapshots.</param>
/// <param name="SnapshotBytes">Size of the content that only snapshots need.</param>
internal sealed record HistoryReport(
    long WindowSeconds, DateTimeOffset Since, long Bytes, bool IsShortened, int Snapshots, long SnapshotBytes);

/// <summary>The progress of a change of a volume's members.</summary>
internal sealed record ChangeReport
{
    /// <summary>"learning", "joining", "copying" or "ending".</summary>
    public required string Phase { get; init; }

    public required IReadOnlyList<string> Members { get; init; }

    public required long BytesLeft { get; init; }

    public required double BytesPerSecond { get; init; }

    /// <summary>Null if it cannot be estimated.</summary>
    public double? SecondsLeft { get; init; }

    /// <summary>What the change waits for.</summary>
    public required string Reason { get; init; }
}

/// <summary>The status of one node of a volume.</summary>
internal sealed record NodeReport
{
    /// <summary>The address of a node of <c>nasgate up</c>.</summary>
    public const string InProcess = "in process";

    public required string Id { get; init; }

    public required string Address { get; init; }

    /// <summary>"member", "witness" (keeps no content), "storage" (does not vote) or "learner" (not a member yet).</summary>
    public string Role { get; init; } = "member";

    /// <summary>
    /// "up", "down", "silent" (connected, but no answer for two seconds), "limbo", "stalled", "full" or "failed" (its disk is
    /// broken).
    /// </summary>
    public required string State { get; init; }

    /// <summary>Why this gateway has no link to the node, and what to do about it; empty if it has one.</summary>
    public string Problem { get; init; } = "";

    /// <summary>Index of the last journal entry that this node is known to have on disk.</summary>
    public required ulong MatchIndex { get; init; }

    /// <inheritdoc cref="NodeStanding.IsBehind"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsBehind { get; init; }

    /// <inheritdoc cref="NodeStanding.IsUnchecked"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsUnchecked { get; init; }

    public required ulong CommittedIndex { get; init; }

    public required long OwedSlices { get; init; }

    /// <summary>Bytes of slices that the node has not answered yet. Those that it refuses become owed.</summary>
    public long PendingBytes { get; init; }

    public required double LastAnswerSeconds { get; init; }

    public required long AvailableBytes { get; init; }

    public required long DamageFound { get; init; }

    public required long DamageRepaired { get; init; }

    /// <summary>Whether the gateway that reports this gets replies from it, whatever they are.</summary>
    public bool IsReached() => State is not ("down" or "silent");

    public bool Votes() => Role is "member" or "witness";
}
