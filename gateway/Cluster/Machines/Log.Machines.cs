using Microsoft.Extensions.Logging;

namespace Gateway.Cluster.Machines;

// Log messages about the machines of a cluster: event ids 5000 to 5099.
internal static partial class Log
{
    [LoggerMessage(5000, LogLevel.Information, "Machine {Machine} at {Address} has joined the cluster.")]
    public static partial void Joined(ILogger logger, string machine, string address);

    [LoggerMessage(5001, LogLevel.Warning, "A machine at {Address} was not allowed to join: {Cause}")]
    public static partial void JoinRefused(ILogger logger, string address, string cause);

    [LoggerMessage(5020, LogLevel.Information, "Machine {Machine} now has the address {Address}.")]
    public static partial void Moved(ILogger logger, string machine, string address);

    [LoggerMessage(5021, LogLevel.Warning, "The cluster has not accepted a new address of this machine yet: {Cause}")]
    public static partial void NotMoved(ILogger logger, string cause);

    [LoggerMessage(5022, LogLevel.Warning, "This machine lacks its address. It waits {Seconds} s for it before it asks for a new one.")]
    public static partial void AwaitingAddress(ILogger logger, double seconds);

    [LoggerMessage(5002, LogLevel.Information, "Renewed the certificates of machine {Machine}.")]
    public static partial void Renewed(ILogger logger, string machine);

    [LoggerMessage(5003, LogLevel.Information, "Revoked the certificates of the removed machine {Machine}.")]
    public static partial void Revoked(ILogger logger, string machine);

    [LoggerMessage(5005, LogLevel.Warning, "The certificates of this machine had expired. It uses temporary ones until they are renewed.")]
    public static partial void RenewedLocally(ILogger logger);

    [LoggerMessage(5023, LogLevel.Warning, "{File} is damaged or out of date, and cannot be written again: {Cause}")]
    public static partial void NotRepaired(ILogger logger, string file, string cause);

    [LoggerMessage(5006, LogLevel.Information, "No volume uses node {Node} any more. Deleted {Directory}.")]
    public static partial void NodeDropped(ILogger logger, string node, string directory);
}
