using System.Collections.Concurrent;
using System.Runtime.InteropServices;

namespace Gateway.Sockets;

/// <summary>
/// The threads that wait for the sockets of clients. The kernel wakes one of them, and that one reads and starts the request (ADR 27).
/// </summary>
/// <remarks>Any thread.</remarks>
internal static class SocketThreads
{
    private static readonly Epoll Epoll = new();
    private static readonly ConcurrentDictionary<long, TcpConnection> Connections = new();
    private static long _lastToken;

    static SocketThreads()
    {
        for (var i = 0; i < Count; i++) new Thread(Run) { IsBackground = true, Name = "sockets" }.UnsafeStart();
    }

    /// <summary>More than there are processors, because a request may wait for rows that are not in memory.</summary>
    public static int Count => Math.Clamp(2 * Environment.ProcessorCount, 8, 64);

    /// <summary>Returns the token of the connection. None is used twice, so a late event cannot reach another connection.</summary>
    public static long Add(TcpConnection connection)
    {
        var token = Interlocked.Increment(ref _lastToken);
        Connections[token] = connection;
        return token;
    }

    public static void Remove(long token) => Connections.TryRemove(token, out _);

    /// <inheritdoc cref="Epoll.TryArm"/>
    public static bool TryArm(SafeHandle socket, long token, Readiness wanted, bool isKnown) =>
        Epoll.TryArm(socket, token, wanted, isKnown);

    private static void Run()
    {
        while (true) ServeNext();
    }

    // A method of its own, so that a sleeping thread does not keep its last connection alive.
    private static void ServeNext()
    {
        var (token, ready) = Epoll.Wait();
        if (Connections.TryGetValue(token, out var connection)) connection.OnReady(ready);
    }
}
