using Gateway.Replication.Quorum;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Trays;
using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Owner;

internal static partial class Log
{
    [LoggerMessage(3101, LogLevel.Critical, "The owner of epoch {Epoch} failed; the volume is no longer served.")]
    public static partial void OwnerFailed(ILogger logger, ulong epoch, Exception failure);

    [LoggerMessage(3102, LogLevel.Warning, "The owner of epoch {Epoch} stopped: {Reason}.")]
    public static partial void OwnerStopped(ILogger logger, ulong epoch, OwnerStopReason reason);

    [LoggerMessage(3104, LogLevel.Information,
        "Node {Node} is caught up: it lacks no slices ({Slices} slices copied so far).")]
    public static partial void Healed(ILogger logger, string node, long slices);

    [LoggerMessage(3105, LogLevel.Warning, "Scrub found slice {Slice} damaged on node {Node}; it will be repaired.")]
    public static partial void ScrubFound(ILogger logger, string node, SliceId slice);

    [LoggerMessage(3106, LogLevel.Information, "Volume {Volume} is new: its nodes were admitted.")]
    public static partial void VolumeCreated(ILogger logger, string volume);

    [LoggerMessage(3107, LogLevel.Warning,
        "Node {Node} has a different copy than the one recorded ({Incarnation:x16}): it is admitted as empty "
        + "and will be healed.")]
    public static partial void MemberReplaced(ILogger logger, string node, ulong incarnation);

    [LoggerMessage(3108, LogLevel.Warning,
        "The rows are older than the start of the journal: rebuilding them from the checkpoint at index {Index}.")]
    public static partial void Rebuilding(ILogger logger, ulong index);

    [LoggerMessage(3109, LogLevel.Error, "The control record of volume {Volume} could not be changed: {Cause}.")]
    public static partial void ControlFailed(ILogger logger, string volume, string cause);

    [LoggerMessage(3110, LogLevel.Critical, "A background task of volume {Volume} failed.")]
    public static partial void BackgroundFailed(ILogger logger, string volume, Exception failure);

    [LoggerMessage(3111, LogLevel.Information, "Volume {Volume}: ownership released, cleanly: {Clean}.")]
    public static partial void Released(ILogger logger, string volume, bool clean);

    [LoggerMessage(3112, LogLevel.Information, "No spilled slices remain in the journal: all are stored on enough data nodes.")]
    public static partial void SpillDrained(ILogger logger);

    [LoggerMessage(3113, LogLevel.Warning,
        "Old values of run {Run} cannot be loaded from the nodes: {Outcome}. Earlier history cannot be read without them.")]
    public static partial void HistoryNotLoaded(ILogger logger, uint run, StoreOutcome outcome);

    [LoggerMessage(3114, LogLevel.Warning,
        "The clock went back by {Step} at {At:u}. Files and snapshots created while it was wrong keep their timestamps.")]
    public static partial void ClockWentBack(ILogger logger, TimeSpan step, DateTimeOffset at);

    [LoggerMessage(3115, LogLevel.Error,
        "The rows of volume {Volume} on this gateway are damaged and will be rebuilt from the nodes. {Cause}")]
    public static partial void RowsDamaged(ILogger logger, string volume, string cause);

    [LoggerMessage(EventId = 3116, Message = "Volume {Volume}: rebuilding the rows from the nodes, because {Reason}.")]
    public static partial void RebuildingAtStart(ILogger logger, LogLevel level, string volume, string reason);

    [LoggerMessage(3130, LogLevel.Warning,
        "Snapshots of an earlier version may have lost content ({Count}, from {Oldest} on). They keep what is left. Run nasgate verify.")]
    public static partial void SnapshotsInDoubt(ILogger logger, int count, string oldest);

    [LoggerMessage(3117, LogLevel.Warning,
        "The checkpoint at index {Index} does not match its hash, and is accepted. Some of its rows may differ from what was written.")]
    public static partial void WrongHashAccepted(ILogger logger, ulong index);

    [LoggerMessage(3118, LogLevel.Warning, "Volume {Volume} continues with the rows that this gateway had at entry {Index}. {Cause}")]
    public static partial void FormerRowsRestored(ILogger logger, string volume, ulong index, string cause);

    [LoggerMessage(3119, LogLevel.Warning,
        "Volume {Volume} cannot go back to the rows in {Directory}: they are damaged or outdated, or three readings did not end.")]
    public static partial void FormerRowsUnusable(ILogger logger, string volume, string directory);

    [LoggerMessage(3120, LogLevel.Information, "Volume {Volume}: its members are changing to {Members}.")]
    public static partial void MembersChanging(ILogger logger, string volume, string members);

    [LoggerMessage(3121, LogLevel.Information, "Volume {Volume}: its members are now {Members}.")]
    public static partial void MembersChanged(ILogger logger, string volume, string members);

    [LoggerMessage(3122, LogLevel.Information, "Node {Node} has left and is deleting its copy.")]
    public static partial void MemberRetired(ILogger logger, string node);

    [LoggerMessage(3123, LogLevel.Warning,
        "Node {Node} has left but could not be notified: you can delete its directory, or add the node again.")]
    public static partial void MemberNotNotified(ILogger logger, string node);

    [LoggerMessage(3131, LogLevel.Warning,
        "Node {Node} has left, but keeps its copy: it may have content that lacks full protection. Delete it when verify is clean.")]
    public static partial void MemberKeepsStrays(ILogger logger, string node);

    [LoggerMessage(3124, LogLevel.Information, "Volume {Volume}: its layout now has protection {Protection} on {Nodes} nodes.")]
    public static partial void LayoutChanged(ILogger logger, string volume, Protection protection, int nodes);

    [LoggerMessage(3125, LogLevel.Information, "Volume {Volume}: node {Node} stores nothing any more, and leaves.")]
    public static partial void StorageLeft(ILogger logger, string volume, string node);

    [LoggerMessage(3132, LogLevel.Information, "Node {Node} cannot pull slices from node {Source}: {Cause}. The gateway sends them.")]
    public static partial void NotRelayed(ILogger logger, string node, string source, string cause);

    [LoggerMessage(3133, LogLevel.Information, "Node {Node} pulls slices from node {Source} again.")]
    public static partial void RelayedAgain(ILogger logger, string node, string source);
}
