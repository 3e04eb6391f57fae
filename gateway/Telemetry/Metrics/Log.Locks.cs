using System.Net;
using Gateway.Protocol.Nlm4;
using Microsoft.Extensions.Logging;

namespace Gateway.Telemetry.Metrics;

// Log messages of the lock manager and the status monitor: event ids 1150 to 1199.
internal static partial class Log
{
    [LoggerMessage(1150, LogLevel.Information, "Client {Name} at {Address} has restarted or freed all locks: its locks were released.")]
    public static partial void LocksOfClientFreed(this ILogger logger, IPAddress address, string name);

    [LoggerMessage(1151, LogLevel.Warning, "Too many hosts hold locks: those of {Name} at {Address} will not be released on restart.")]
    public static partial void LockClientNotMonitored(this ILogger logger, IPAddress address, string name);

    [LoggerMessage(
        1152, LogLevel.Warning, "Client {Address} did not accept a granted lock: {Reason}. Lock still held: {Kept}.")]
    public static partial void GrantUndeliverable(this ILogger logger, IPAddress address, string reason, bool kept);

    [LoggerMessage(1153, LogLevel.Debug, "Client {Address} was notified of its granted lock and replied {Status}.")]
    public static partial void GrantDelivered(
        this ILogger logger, IPAddress address, Nlm4Status status);

    [LoggerMessage(1154, LogLevel.Debug, "Failed to send a message to the lock manager of {Address}: {Reason}")]
    public static partial void LockMessageLost(this ILogger logger, IPAddress address, string reason);
}
