using Gateway.Administration.Operations.Backups;
using Gateway.Cluster.Reports;
using Gateway.Settings;

namespace Gateway.Cli.Printing;

/// <summary>Backups as text.</summary>
internal static class BackupText
{
    public static string Time(DateTimeOffset time) => PointInTimeText.Format(time.ToUnixTimeSeconds());

    public static string StateOf(BackupReport backup)
    {
        var checks = backup.Volumes.Select(volume => volume.CheckedAt).ToList();
        string?[] parts =
        [
            backup.CompleteAt is { } at ? $"complete as of {Time(at)}"
                : backup.UnknownVolumes.Count > 0 ? $"unknown for {string.Join(", ", backup.UnknownVolumes)}"
                : "not complete yet",
            backup.Volumes.Sum(volume => volume.LeftOutDirectories) is > 0 and var left
                ? $"without {left} {(left == 1 ? "directory" : "directories")}"
                : null,
            backup.Volumes.Sum(volume => volume.UnsentBytes) is > 0 and var unsent ? $"{StatusTables.Size(unsent)} to send" : null,
            !checks.Contains(null) && checks.Min() is { } last ? $"checked on {Time(last)[..10]}" : "not checked yet",
            LocksOf(backup),
            backup.Volumes.Sum(volume => volume.KnownDamagedObjects) is > 0 and var known ? $"earlier states lack {known} objects" : null,
            backup.Volumes.Any(volume => volume.IsLate) ? "LATE" : null,
            backup.Volumes.Select(ProblemOf).FirstOrDefault(problem => problem is not null),
        ];
        return string.Join(", ", parts.OfType<string>());
    }

    public static bool NeedsAttention(BackupReport backup) => backup.Volumes.Any(volume => volume.IsLate || ProblemOf(volume) is not null);

    public static (string Name, object? Value)[] FieldsOf(BackupReport backup) =>
    [
        ("name", backup.Name), ("location", backup.Location), ("endpoint", backup.Endpoint), ("region", backup.Region),
        ("state", StateOf(backup)), ("keep", Duration(backup.KeepSeconds)), ("monthly", backup.Monthly),
        ("rate", backup.BytesPerSecond == 0 ? "no limit" : $"{StatusTables.Size(backup.BytesPerSecond)}/s"),
        ("warn after", Duration(backup.WarnAfterSeconds)),
        .. backup.Volumes.Select(
            volume => ($"volume {volume.Volume}", (object?)StateOf(backup with { Volumes = [volume], UnknownVolumes = [] }))),
    ];

    public static IEnumerable<string> Describe(BackupCheckReport check)
    {
        foreach (var name in check.Damaged) yield return $"missing or damaged: {name}";
        var rebuilt = check.HasRebuilt ? "the metadata was rebuilt" : "the metadata was not rebuilt";
        var result = check.DamagedObjects == 0 ? "no damage found" : $"{check.DamagedObjects} objects are missing or damaged";
        var read = $"{StatusTables.Size(check.ReadBytes)} of {StatusTables.Size(check.StoredBytes)} read";
        yield return $"{check.Volume}: {result}; {read}, {rebuilt}.";
        if (check.DamagedObjects == 0) yield break;
        yield return check.EarlierObjects == check.DamagedObjects
            ? "The present state needs none of these objects. Earlier states that do stay damaged until they expire."
            : "The present state is sent again. Earlier states that need these objects stay damaged.";
    }

    private static string LocksOf(BackupReport backup) =>
        backup.LockSeconds == 0 ? "not locked"
        : backup.Volumes.Any(volume => volume.AreLocksPending) ? $"not all locked for {Duration(backup.LockSeconds)} yet"
        : $"locked for {Duration(backup.LockSeconds)}";

    private static string Duration(long seconds) => DurationText.Format(TimeSpan.FromSeconds(seconds));

    private static string? ProblemOf(BackupProgress volume) =>
        volume.Problem is { } problem ? $"FAILS: {problem}"
        : volume.LostBytes > 0 ? $"lacks {StatusTables.Size(volume.LostBytes)} that the volume has lost"
        : volume.DamagedObjects > 0 ? $"the last check found {volume.DamagedObjects} damaged objects"
        : volume.CheckProblem is { } obstacle ? $"cannot be checked: {obstacle}"
        : null;
}
