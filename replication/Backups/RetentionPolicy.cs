namespace Gateway.Replication.Backups;

/// <summary>
/// How much a backup keeps. Each point has it, because a cluster may have older settings than its backup: after a restore or a recovery,
/// or when the backup is added again.
/// </summary>
/// <param name="KeepSeconds">How long a chain stays after a later one has become whole.</param>
/// <param name="Months">The first whole points of so many months stay too.</param>
/// <param name="KeepCuts">How often a user has lowered <paramref name="KeepSeconds"/>.</param>
/// <param name="MonthCuts">The same for <paramref name="Months"/>.</param>
public readonly record struct RetentionPolicy(long KeepSeconds, int Months = 0, long KeepCuts = 0, long MonthCuts = 0)
{
    public const long KeepSecondsMax = 3650 * TimeSpan.SecondsPerDay;
    public const int MonthsMax = 120;

    public static RetentionPolicy Default => new(30 * TimeSpan.SecondsPerDay);

    internal bool IsPossible =>
        KeepSeconds is >= 0 and <= KeepSecondsMax && Months is >= 0 and <= MonthsMax && BackupPoint.AreAmounts(KeepCuts, MonthCuts);

    /// <summary>With the values that a user has asked for. One that is null stays.</summary>
    public RetentionPolicy Change(long? keepSeconds, int? months) => new(
        keepSeconds ?? KeepSeconds, months ?? Months, KeepCuts + (keepSeconds < KeepSeconds ? 1 : 0),
        MonthCuts + (months < Months ? 1 : 0));

    /// <summary>A value falls below that of the backup only by a cut that the backup has not seen.</summary>
    /// <param name="stored">Null if the backup has none.</param>
    public RetentionPolicy Continue(RetentionPolicy? stored) => stored is not { } before ? this : new(
        KeepCuts > before.KeepCuts ? KeepSeconds : Math.Max(KeepSeconds, before.KeepSeconds),
        MonthCuts > before.MonthCuts ? Months : Math.Max(Months, before.Months),
        Math.Max(KeepCuts, before.KeepCuts), Math.Max(MonthCuts, before.MonthCuts));
}
