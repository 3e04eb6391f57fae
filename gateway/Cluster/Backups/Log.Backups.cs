using Microsoft.Extensions.Logging;

namespace Gateway.Cluster.Backups;

internal static partial class Log
{
    [LoggerMessage(7700, LogLevel.Warning, "Cannot back up volume {Volume} to {Backup}: {Cause}")]
    public static partial void BackupFails(ILogger logger, string volume, string backup, string cause);

    [LoggerMessage(7701, LogLevel.Information, "Backup {Backup} has all of volume {Volume} as of {Time:u}.")]
    public static partial void BackupComplete(ILogger logger, string backup, string volume, DateTimeOffset time);

    [LoggerMessage(7702, LogLevel.Warning, "Backup {Backup} of volume {Volume} has {Count} missing or damaged objects, such as {First}.")]
    public static partial void BackupDamaged(ILogger logger, string backup, string volume, int count, string first);

    [LoggerMessage(7703, LogLevel.Warning, "Cannot read restored content from {Location}, so clients wait: {Cause}")]
    public static partial void RestoreWaits(ILogger logger, string location, string cause);

    [LoggerMessage(7704, LogLevel.Information, "The nodes have all content of the restored volume {Volume}.")]
    public static partial void CopiedBack(ILogger logger, string volume);

    [LoggerMessage(7705, LogLevel.Information, "Backup {Backup} keeps more than was set here: {Days:0.##} days and {Months} months.")]
    public static partial void RetentionAdopted(ILogger logger, string backup, double days, int months);
}
