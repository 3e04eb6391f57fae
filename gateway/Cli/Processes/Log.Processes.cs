using Microsoft.Extensions.Logging;

namespace Gateway.Cli.Processes;

// Log messages of processes. They share the event ids 1 to 99 with hosting.
internal static partial class Log
{
    [LoggerMessage(1, LogLevel.Information, "Starting {Role}: data {Directory}, listening on {Listen}.")]
    public static partial void Starting(ILogger logger, string role, string directory, string listen);

    [LoggerMessage(2, LogLevel.Information, "Serving after {Milliseconds} ms.")]
    public static partial void Serving(ILogger logger, long milliseconds);

    [LoggerMessage(3, LogLevel.Information, "Stopping.")]
    public static partial void Stopping(ILogger logger);

    [LoggerMessage(4, LogLevel.Information, "Stopped after {Milliseconds} ms.")]
    public static partial void Stopped(ILogger logger, long milliseconds);

    [LoggerMessage(8, LogLevel.Critical, "The node's disk failed: {Reason}")]
    public static partial void NodeFailed(ILogger logger, string reason);

    [LoggerMessage(40, LogLevel.Debug, "Starting part: {Part}")]
    public static partial void StartingPart(ILogger logger, string part);

    [LoggerMessage(41, LogLevel.Debug, "Stopping part: {Part}")]
    public static partial void StoppingPart(ILogger logger, string part);

    [LoggerMessage(42, LogLevel.Error, "A part of the process failed to stop.")]
    public static partial void StopFailed(ILogger logger, Exception error);

    [LoggerMessage(5010, LogLevel.Critical, "The etcd of this machine cannot continue: {Reason}")]
    public static partial void EtcdFailed(ILogger logger, string reason);

    [LoggerMessage(5011, LogLevel.Warning, "Machine {Machine} was removed from the cluster, and stops.")]
    public static partial void MachineRemoved(ILogger logger, string machine);

    [LoggerMessage(43, LogLevel.Warning, "Cannot notify systemd through NOTIFY_SOCKET: {Cause}")]
    public static partial void NotNotified(ILogger logger, string cause);

    [LoggerMessage(44, LogLevel.Warning, "--memory is {Wanted} MiB, but only {Available} MiB are available. The process may be killed.")]
    public static partial void TooMuchMemory(ILogger logger, long wanted, long available);
}
