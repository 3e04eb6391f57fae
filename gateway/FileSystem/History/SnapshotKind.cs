namespace Gateway.FileSystem.History;

/// <summary>How a snapshot was created. The numbers are stored.</summary>
public enum SnapshotKind : byte
{
    /// <summary>Created by a user or a script, and never deleted automatically.</summary>
    Manual = 0,

    Hourly = 1,
    Daily = 2,
    Weekly = 3,
    Monthly = 4,

    /// <summary>The snapshot of a claim (ADR 48).</summary>
    Claim = 5,

    /// <summary>Exists while a claim is cloned.</summary>
    Clone = 6,
}
