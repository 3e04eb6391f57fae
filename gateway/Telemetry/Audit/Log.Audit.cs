using Microsoft.Extensions.Logging;

namespace Gateway.Telemetry.Audit;

// Log messages of the audit trail: event ids 200 to 219.
internal static partial class Log
{
    [LoggerMessage(200, LogLevel.Warning, "Cannot write the audit trail: {Cause}")]
    public static partial void NotWritten(ILogger logger, string cause);

    [LoggerMessage(201, LogLevel.Warning, "{Count} audit records were not written before shutdown.")]
    public static partial void Lost(ILogger logger, long count);

    [LoggerMessage(202, LogLevel.Warning, "Cannot send the audit trail to the syslog server, will retry: {Cause}")]
    public static partial void NotShipped(ILogger logger, string cause);
}
