using Microsoft.Extensions.Logging;

namespace Gateway.Cluster.Recovery;

internal static partial class Log
{
    [LoggerMessage(1700, LogLevel.Warning, "The copy of the cluster's records in volume {Volume} cannot be updated: {Cause}")]
    public static partial void RecordsNotSaved(ILogger logger, string volume, string cause);

    [LoggerMessage(
        1701, LogLevel.Warning,
        "The control plane is older than the copy of its records in volume {Volume}, which is kept. "
        + "Stop the gateways, and run `nasgate recover`.")]
    public static partial void ControlPlaneIsOutdated(ILogger logger, string volume);
}
