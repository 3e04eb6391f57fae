using Microsoft.Extensions.Logging;

namespace Gateway.Telemetry.Metrics;

// Log messages about the port mapper: event ids 1100 to 1149.
internal static partial class Log
{
    [LoggerMessage(1100, LogLevel.Information, "Registered {Count} program versions with rpcbind.")]
    public static partial void RpcbindRegistered(this ILogger logger, int count);

    [LoggerMessage(1101, LogLevel.Warning, "Program {Program} is registered by another server on this machine; not replacing it.")]
    public static partial void RpcbindProgramTaken(this ILogger logger, uint program);

    [LoggerMessage(1102, LogLevel.Warning, "rpcbind refused to register program {Program} version {Version} on {NetworkId}.")]
    public static partial void RpcbindRefused(this ILogger logger, uint program, uint version, string networkId);

    [LoggerMessage(1103, LogLevel.Warning, "Request to rpcbind failed: {Reason}")]
    public static partial void RpcbindFailed(this ILogger logger, string reason);

    [LoggerMessage(1104, LogLevel.Debug, "Leaving port 111 to another program: {Reason}")]
    public static partial void PortmapNotAnswered(this ILogger logger, string reason);
}
