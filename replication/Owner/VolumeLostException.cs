namespace Gateway.Replication.Owner;

/// <summary>This process cannot own the volume: another owner has it, or the information about it is contradictory.</summary>
public sealed class VolumeLostException(string message) : Exception(message)
{
    /// <summary>Committed entries are missing, or histories contradict each other. Trying again does not help.</summary>
    public bool NeedsManualAction { get; init; }

    /// <summary>The nodes have answered, and have no checkpoint from which the rows can be rebuilt.</summary>
    public bool HasNoCheckpoint { get; init; }
}
