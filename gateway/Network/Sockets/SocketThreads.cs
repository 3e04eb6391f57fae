using System.Runtime.InteropServices;
using Gateway.Replication;

namespace Gateway.Network.Sockets;

/// <summary>
/// The threads that wait for the sockets of clients. The kernel wakes one of them, and that one reads and starts the request (ADR 27).
/// </summary>
/// <remarks>Any thread.</remarks>
internal static class SocketThreads
{
    private static readonly EpollThreads Threads = new("sockets", Count);

    /// <summary>More than there are processors, because a request may wait for rows that are not in memory.</summary>
    public static int Count => Math.Clamp(2 * Environment.ProcessorCount, 8, 64);

    /// <inheritdoc cref="EpollThreads.Add"/>
    public static long Add(TcpConnection connection) => Threads.Add(connection);

    public static void Remove(long token) => Threads.Remove(token);

    /// <inheritdoc cref="EpollThreads.TryArm"/>
    public static bool TryArm(SafeHandle socket, long token, Readiness wanted, bool isKnown) =>
        Threads.TryArm(socket, token, wanted, isKnown);
}
