using Microsoft.Extensions.Logging;

namespace Gateway.Cluster.Machines.Members;

// Log messages of machines that come and go: event ids 1500 to 1519.
internal static partial class Log
{
    [LoggerMessage(1500, LogLevel.Information, "Volume {Volume} follows the machines: it moves to the nodes {Nodes}.")]
    public static partial void PlacementBegun(ILogger logger, string volume, IEnumerable<string> nodes);

    [LoggerMessage(1501, LogLevel.Information, "Volume {Volume} stays on its nodes for now: {Reason}.")]
    public static partial void PlacementCancelled(ILogger logger, string volume, string reason);

    [LoggerMessage(1502, LogLevel.Debug, "Volume {Volume} cannot follow the machines yet: {Reason}.")]
    public static partial void PlacementRefused(ILogger logger, string volume, string reason);

    [LoggerMessage(1503, LogLevel.Information, "Node {Node} is no longer needed: other machines have its copies.")]
    public static partial void NodeDropped(ILogger logger, string node);

    [LoggerMessage(1505, LogLevel.Information, "Machine {Machine} has been removed from the cluster.")]
    public static partial void MachineRemoved(ILogger logger, string machine);
}
