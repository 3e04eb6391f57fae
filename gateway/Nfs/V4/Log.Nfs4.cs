using System.Net;
using Microsoft.Extensions.Logging;

namespace Gateway.Nfs.V4;

internal static partial class Log
{
    [LoggerMessage(1600, LogLevel.Warning,
        "NFSv4 client {Address} is refused, because another one uses its name '{Name}'. Give each computer its own host name.")]
    public static partial void NameInUse(ILogger logger, IPAddress address, string name);

    [LoggerMessage(1601, LogLevel.Warning,
        "NFSv4 client '{Name}' was silent for {Seconds} s, and loses the locks and opens that others need.")]
    public static partial void LeaseEnded(ILogger logger, string name, long seconds);

    [LoggerMessage(1602, LogLevel.Warning,
        "Client {Address} asks for NFS version 4, which is off, and has not tried version 3. To serve it: nasgate setting set nfs4 on")]
    public static partial void IsOff(ILogger logger, IPAddress address);

    [LoggerMessage(1603, LogLevel.Warning,
        "Several NFSv4 clients at {Address} use the name '{Name}', and take each other's locks. Give each computer its own host name.")]
    public static partial void NameShared(ILogger logger, IPAddress address, string name);
}
