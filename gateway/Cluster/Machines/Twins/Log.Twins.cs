using Microsoft.Extensions.Logging;

namespace Gateway.Cluster.Machines.Twins;

internal static partial class Log
{
    [LoggerMessage(5090, LogLevel.Warning, "A copy of this machine runs {Place}. Switch it off.")]
    public static partial void TwinSeen(ILogger logger, string place);

    [LoggerMessage(5091, LogLevel.Error, "Stopped: {Reason}.")]
    public static partial void Held(ILogger logger, string reason);

    [LoggerMessage(5092, LogLevel.Information, "Cannot look for copies of this machine on the network, only in the control plane: {Cause}")]
    public static partial void NoBeacons(ILogger logger, string cause);

    [LoggerMessage(5093, LogLevel.Error, "Cannot mark this machine as a copy. Do not start it again: {Cause}")]
    public static partial void NotMarked(ILogger logger, string cause);
}
