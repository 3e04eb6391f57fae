using Microsoft.Extensions.Logging;

namespace Gateway.Hosting.Following;

internal static partial class Log
{
    [LoggerMessage(7780, LogLevel.Warning, "{Location} is away, so {Effect}: {Cause}")]
    public static partial void TargetAway(ILogger logger, string location, string effect, string cause);

    [LoggerMessage(7781, LogLevel.Information, "{Location} answers again.")]
    public static partial void TargetBack(ILogger logger, string location);

    [LoggerMessage(7782, LogLevel.Warning, "Cannot {What}: {Cause}")]
    public static partial void Fails(ILogger logger, string what, string cause);

    [LoggerMessage(7783, LogLevel.Information, "Serving volume {Volume} as of {Time:u}.")]
    public static partial void ServesPoint(ILogger logger, string volume, DateTimeOffset time);

    [LoggerMessage(7784, LogLevel.Information, "No longer serving volume {Volume}.")]
    public static partial void VolumeClosed(ILogger logger, string volume);

    [LoggerMessage(7785, LogLevel.Information, "Copying what is new in {Location} to {Mirror}.")]
    public static partial void Mirrors(ILogger logger, string location, string mirror);
}
