namespace Gateway.Replication.Slices;

/// <summary>What a node's slice store did.</summary>
public enum SliceOutcome
{
    /// <summary>Done; for a write: durable.</summary>
    Ok,

    /// <summary>No space beyond the reserve.</summary>
    NoSpace,

    /// <summary>The copy is there and does not match its checksums.</summary>
    Damaged,

    /// <summary>There is no copy.</summary>
    Absent,

    /// <summary>Nothing was done: the disk failed and the process is about to end, or it has too many open files.</summary>
    Failed,
}
