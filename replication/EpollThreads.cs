using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;

namespace Gateway.Replication;

/// <summary>A socket that <see cref="EpollThreads"/> wait for.</summary>
public interface IPolledSocket
{
    /// <summary>Called once for each time that the socket was armed. Must not throw.</summary>
    void OnReady(Readiness ready);
}

/// <summary>Threads that wait for sockets. The kernel wakes one of them, and that one does the work (ADR 27).</summary>
/// <remarks>Any thread. The threads last as long as the process.</remarks>
[SuppressMessage("Design", "CA1001", Justification = "The threads never stop waiting.")]
public sealed class EpollThreads
{
    private readonly Epoll _epoll = new();
    private readonly ConcurrentDictionary<long, IPolledSocket> _sockets = new();
    private long _lastToken;

    public EpollThreads(string name, int count)
    {
        for (var i = 0; i < count; i++) new Thread(Run) { IsBackground = true, Name = name }.UnsafeStart();
    }

    /// <summary>Returns the token of the socket. None is used twice, so a late event cannot reach another socket.</summary>
    public long Add(IPolledSocket socket)
    {
        var token = Interlocked.Increment(ref _lastToken);
        _sockets[token] = socket;
        return token;
    }

    public void Remove(long token) => _sockets.TryRemove(token, out _);

    /// <inheritdoc cref="Epoll.TryArm"/>
    public bool TryArm(SafeHandle socket, long token, Readiness wanted, bool isKnown) => _epoll.TryArm(socket, token, wanted, isKnown);

    private void Run()
    {
        while (true) ServeNext();
    }

    // A method of its own, so that a sleeping thread does not keep its last socket alive.
    private void ServeNext()
    {
        var (token, ready) = _epoll.Wait();
        if (_sockets.TryGetValue(token, out var socket)) socket.OnReady(ready);
    }
}
