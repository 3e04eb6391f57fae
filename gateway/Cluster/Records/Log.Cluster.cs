using Microsoft.Extensions.Logging;

namespace Gateway.Cluster.Records;

// Log messages of the cluster's records: event ids 100 to 119.
internal static partial class Log
{
    [LoggerMessage(100, LogLevel.Warning, "Waiting for the control plane: {Cause}")]
    public static partial void WaitsForControlPlane(ILogger logger, string cause);

    [LoggerMessage(101, LogLevel.Information, "Connected to the control plane.")]
    public static partial void ControlPlaneAnswers(ILogger logger);

    [LoggerMessage(102, LogLevel.Information, "Registered as node {Node} at {Address}.")]
    public static partial void NodeRegistered(ILogger logger, string node, string address);

    [LoggerMessage(103, LogLevel.Warning, "Node {Node} changed its address from {Before} to {Address}.")]
    public static partial void NodeMoved(ILogger logger, string node, string before, string address);

    [LoggerMessage(104, LogLevel.Warning, "Volume {Volume} is waiting for {Reason}.")]
    public static partial void WaitsForNodes(ILogger logger, string volume, string reason);

    [LoggerMessage(105, LogLevel.Information, "Announced as gateway {Gateway}.")]
    public static partial void Announced(ILogger logger, string gateway);

    [LoggerMessage(107, LogLevel.Information, "Using the {Kinds} from the control plane.")]
    public static partial void ServesWhatControlPlaneSays(ILogger logger, string kinds);

    [LoggerMessage(109, LogLevel.Information, "Node {Node} has moved to {Address}; links to {Before} will reconnect there.")]
    public static partial void NodeIsElsewhere(ILogger logger, string node, string address, string before);

    [LoggerMessage(110, LogLevel.Error, "Keeping the previous configuration: {Cause}")]
    public static partial void RecordNotFollowed(ILogger logger, string cause);

    [LoggerMessage(111, LogLevel.Information, "Now in effect: {Kind} {What}, from {Source}.")]
    public static partial void Follows(ILogger logger, string kind, string what, string source);

    [LoggerMessage(112, LogLevel.Error, "Ignoring an invalid node registration: {Cause}")]
    public static partial void NodeNotRead(ILogger logger, string cause);

    [LoggerMessage(
        113, LogLevel.Warning,
        "\"{Kind}\" in the control plane still refers to the deleted volume {Volume}: removing the entry would open the other volumes "
        + "to more clients by default. Use `nasgate cluster apply` to change it.")]
    public static partial void StillNamed(ILogger logger, string kind, string volume);

    [LoggerMessage(118, LogLevel.Information, "All gateways have version {Version}. Older versions can no longer start in this cluster.")]
    public static partial void FormatRaised(ILogger logger, string version);
}
