using System.Net;
using Microsoft.Extensions.Logging;

namespace Gateway.Network.Addresses;

// Log messages of service addresses: event ids 120 to 139.
internal static partial class Log
{
    [LoggerMessage(120, LogLevel.Information, "Acquired the address {Address}; resetting {Connections} connections of the previous owner.")]
    public static partial void AddressTaken(ILogger logger, ServiceAddress address, int connections);

    [LoggerMessage(121, LogLevel.Information, "Released the address {Address}.")]
    public static partial void AddressReleased(ILogger logger, ServiceAddress address);

    [LoggerMessage(122, LogLevel.Warning, "Service address {Address}: {Trouble}.")]
    public static partial void AddressTrouble(ILogger logger, ServiceAddress address, string trouble);

    [LoggerMessage(123, LogLevel.Information, "Ran hook {Program} ({Event}) for volume {Volume}.")]
    public static partial void HookDone(ILogger logger, string program, string @event, string volume);

    [LoggerMessage(124, LogLevel.Information, "Output of hook {Program} ({Event}) for volume {Volume}: {Output}")]
    public static partial void HookSaid(ILogger logger, string program, string @event, string volume, string output);

    [LoggerMessage(125, LogLevel.Error, "Hook {Program} ({Event}) failed for volume {Volume}: {Trouble}.")]
    public static partial void HookFailed(ILogger logger, string program, string @event, string volume, string trouble);

    [LoggerMessage(126, LogLevel.Debug, "Recorded {Count} connections to {Address}.")]
    public static partial void ConnectionsRecorded(ILogger logger, int count, IPAddress address);

    [LoggerMessage(135, LogLevel.Warning, "This gateway cannot hold the address {Address}: {Problem}.")]
    public static partial void CannotHold(ILogger logger, IPAddress address, string problem);
}
