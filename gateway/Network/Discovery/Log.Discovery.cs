using System.Net;
using Microsoft.Extensions.Logging;

namespace Gateway.Network.Discovery;

// Log messages of discovery: event ids 140 to 159.
internal static partial class Log
{
    [LoggerMessage(140, LogLevel.Information, "Announced on the network as {Name}.local.")]
    public static partial void Announced(ILogger logger, string name);

    [LoggerMessage(141, LogLevel.Information, "Announced on the network as {Name}.local. Another program here answers for its addresses.")]
    public static partial void AnnouncedBeside(ILogger logger, string name);

    [LoggerMessage(142, LogLevel.Warning, "Another device has the name {Name}.local, so this server is now {Next}.local.")]
    public static partial void Renamed(ILogger logger, string name, string next);

    [LoggerMessage(143, LogLevel.Warning, "Another device has the name {Name}.local. Choose another with nasgate setting set name.")]
    public static partial void NameTaken(ILogger logger, string name);

    [LoggerMessage(144, LogLevel.Warning, "No {Protocol} on {Device}: cannot listen on {Group}: {Cause}.")]
    public static partial void CannotJoin(ILogger logger, string protocol, string device, IPEndPoint group, string cause);

    [LoggerMessage(145, LogLevel.Warning, "Cannot announce this server on the network: {Cause}")]
    public static partial void CannotAnnounce(ILogger logger, string cause, Exception? unexpected);

    [LoggerMessage(146, LogLevel.Debug, "Cannot exchange packets with {Peer}: {Cause}.")]
    public static partial void SocketFailed(ILogger logger, IPEndPoint peer, string cause);
}
