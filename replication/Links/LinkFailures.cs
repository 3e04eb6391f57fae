using System.Net.Sockets;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Links;

/// <summary>The exceptions that mean the loss of a connection to a node.</summary>
internal static class LinkFailures
{
    public static bool Includes(Exception error) => error is IOException or SocketException
        or OperationCanceledException or WireViolationException or ObjectDisposedException;
}
