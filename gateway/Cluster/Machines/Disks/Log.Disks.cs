using Microsoft.Extensions.Logging;

namespace Gateway.Cluster.Machines.Disks;

internal static partial class Log
{
    [LoggerMessage(5014, LogLevel.Error, "The {Fault}.")]
    public static partial void DiskFailed(ILogger logger, FailedDisk fault);

    [LoggerMessage(5015, LogLevel.Information, "The disk {Path} works again.")]
    public static partial void DiskWorks(ILogger logger, string path);
}
