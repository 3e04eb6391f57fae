namespace Gateway.Simulation.Backups;

/// <summary>A wrong rule for backups. Some are switches of the writer; for the others, its target or volume misleads it to the same effect.</summary>
public enum BackupRule
{
    Correct,
    PointBeforePacks,
    DeletesBeforePoint,
    ListsBeforeClaim,
    ReportsWithoutListing,
    DeletesWithoutListing,
    DeletesOfHigherWriters,
    AdoptsUnnamedPacks,
    ContinuesByIndex,
    NoWriterInNames,
    CatalogWithoutChecksums,
    ExpiresByOwnAge,
    ExpiresAfterPartialSuccessor,
    UnlimitedClockStep,
    LocksNotRenewed,
    LowerIdsAreSent,
    WholeBeforeCheckpointEntry,
    UnreachableIsDamage,
}
