using System.Net;
using Microsoft.Extensions.Logging;

namespace Gateway.Kubernetes.Services;

// Log messages about Kubernetes, with the event ids 7000 to 7099.
internal static partial class Log
{
    [LoggerMessage(7001, LogLevel.Information, "Service {Service} leads to this pod, which owns volume {Volume} in epoch {Epoch}.")]
    public static partial void ServiceLeadsHere(ILogger logger, string service, string volume, ulong epoch);

    [LoggerMessage(7002, LogLevel.Information, "The connection of {Client} to {Service} still led to {Pod}, and was ended.")]
    public static partial void ConnectionEnded(ILogger logger, IPEndPoint client, IPEndPoint service, IPAddress pod);

    [LoggerMessage(7003, LogLevel.Warning, "Cannot pass a granted lock to the kernel, which will ask for it again: {Cause}")]
    public static partial void GrantNotRelayed(ILogger logger, string cause);

    [LoggerMessage(7004, LogLevel.Information, "Machine {Machine} may mount claims from {Addresses}.")]
    public static partial void MachineAdmitted(ILogger logger, string machine, IEnumerable<string> addresses);

    [LoggerMessage(7005, LogLevel.Warning, "Machine {Machine} is deleted or out of service. It has lost its access and its locks.")]
    public static partial void MachineRemoved(ILogger logger, string machine);
}
