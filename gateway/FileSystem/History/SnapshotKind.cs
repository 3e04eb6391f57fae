namespace Gateway.FileSystem.History;

/// <summary>Who takes a snapshot. The numbers are stored.</summary>
public enum SnapshotKind : byte
{
    /// <summary>A person or a script, which also deletes it.</summary>
    Manual = 0,

    Hourly = 1,
    Daily = 2,
    Weekly = 3,
    Monthly = 4,
}
