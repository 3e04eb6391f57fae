using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace Gateway.Kubernetes.Csi;

// Log messages of the CSI driver: event ids 7500 to 7519.
internal static partial class Log
{
    [LoggerMessage(EventId = 7500, Message = "{Method}({Subject}): OK")]
    public static partial void Answered(ILogger logger, LogLevel level, string method, string subject);

    [LoggerMessage(7501, LogLevel.Warning, "{Method}({Subject}): {Code}: {Detail}")]
    public static partial void Refused(ILogger logger, string method, string subject, StatusCode code, string detail);
}
