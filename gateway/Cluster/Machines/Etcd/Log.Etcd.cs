using Microsoft.Extensions.Logging;

namespace Gateway.Cluster.Machines.Etcd;

// Log messages of the managed etcd: event ids 3520 to 3539.
internal static partial class Log
{
    [LoggerMessage(3520, LogLevel.Debug, "etcd: {Line}")]
    public static partial void Output(ILogger logger, string line);

    [LoggerMessage(3521, LogLevel.Warning, "etcd ended and is restarted: {Cause}")]
    public static partial void Ended(ILogger logger, string cause);

    [LoggerMessage(3522, LogLevel.Information, "This machine joins etcd as a learner.")]
    public static partial void Joined(ILogger logger);

    [LoggerMessage(3523, LogLevel.Information, "{Machine} now votes in etcd.")]
    public static partial void Promoted(ILogger logger, string machine);

    [LoggerMessage(3524, LogLevel.Information, "Removed {Machine} from etcd.")]
    public static partial void Removed(ILogger logger, string machine);

    [LoggerMessage(3525, LogLevel.Information, "This machine is no longer a member of etcd. Its data is set aside.")]
    public static partial void Left(ILogger logger);

    [LoggerMessage(3526, LogLevel.Warning, "Replacing this machine's member of etcd: {Cause}")]
    public static partial void Replacing(ILogger logger, string cause);

    [LoggerMessage(3527, LogLevel.Information, "Moved the leader of etcd to {Machine}.")]
    public static partial void LeaderMoved(ILogger logger, string machine);

    [LoggerMessage(3528, LogLevel.Debug, "A step in the membership of etcd is postponed: {Cause}")]
    public static partial void StepPostponed(ILogger logger, string cause);

    [LoggerMessage(3529, LogLevel.Warning, "Cannot maintain etcd: {Cause}")]
    public static partial void Stuck(ILogger logger, string cause);

    [LoggerMessage(3530, LogLevel.Warning, "Failed to {Work} etcd, and will try again: {Cause}")]
    public static partial void UpkeepFailed(ILogger logger, string work, string cause);

    [LoggerMessage(3531, LogLevel.Warning, "etcd was full. It has been compacted and defragmented, and accepts writes again.")]
    public static partial void SpaceFreed(ILogger logger);

    [LoggerMessage(3532, LogLevel.Warning, "The etcd from before the recovery was running at {Url}, and has been told to stop.")]
    public static partial void Deposed(ILogger logger, string url);

    [LoggerMessage(3533, LogLevel.Error, "etcd is not started: {Cause}")]
    public static partial void NotStarted(ILogger logger, string cause);

    [LoggerMessage(3534, LogLevel.Warning, "The cluster from before the recovery is no longer looked for: {Outcome}.")]
    public static partial void WatchEnded(ILogger logger, string outcome);

    [LoggerMessage(3535, LogLevel.Error, "Move {Directory} away, or the next start may stop the cluster from before the recovery: {Cause}")]
    public static partial void WatchEndNotSaved(ILogger logger, string directory, string cause);
}
