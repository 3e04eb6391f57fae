using System.Net;
using System.Net.Sockets;
using System.Threading.Tasks.Sources;
using Gateway.Network.Sockets.Tls;
using Gateway.Replication;

namespace Gateway.Network.Sockets;

/// <summary>The connection of a client. No call blocks. Waiters resume on the <see cref="SocketThreads"/>.</summary>
/// <remarks>Threading: one reader and one sender at a time. Any thread may stop or abort it. A wait may end spuriously.</remarks>
internal sealed class TcpConnection : IValueTaskSource, IPolledSocket, IDisposable
{
    private readonly Socket _socket;
    private readonly long _token;
    private readonly Action _resumeReader;
    private ManualResetValueTaskSourceCore<bool> _readable;
    private volatile bool _isStopped;

    // _gate guards the following fields.
    private readonly Lock _gate = new();
    private Action? _reader;
    private Action? _sender;
    private bool _wasArmed;
    private bool _isClosed;
    private bool _keepsSocket;
    private bool _resets;

    /// <exception cref="SocketException">The client has left already.</exception>
    public TcpConnection(Socket socket)
    {
        _socket = socket;
        socket.Blocking = false;
        socket.NoDelay = true;
        Remote = Plain(socket.RemoteEndPoint);
        Local = Plain(socket.LocalEndPoint);
        _resumeReader = () => _readable.SetResult(true);
        _token = SocketThreads.Add(this);
    }

    /// <summary>The client's address. IPv4-mapped IPv6 addresses are given as IPv4.</summary>
    public IPEndPoint Remote { get; }

    public IPEndPoint Local { get; }

    /// <summary>Null while the connection is in clear.</summary>
    public TlsChannel? Tls { get; set; }

    /// <summary>No further request is to be read.</summary>
    public bool IsStopped => _isStopped;

    /// <inheritdoc cref="TcpPeer.IsSilent"/>
    public bool IsPeerSilent(TimeSpan time) => TcpPeer.IsSilent(_socket, time);

    /// <inheritdoc cref="TcpPeer.HasClosed"/>
    public bool HasPeerClosed() => TcpPeer.HasClosed(_socket);

    /// <summary>Returns false if nothing has arrived. Zero bytes are the end of the stream.</summary>
    /// <exception cref="IOException">The connection is broken or was aborted.</exception>
    public bool TryReceive(Span<byte> destination, out int bytes) =>
        Tls is { } tls ? tls.TryReceive(destination, out bytes) : TryReceiveRaw(destination, out bytes);

    /// <summary>The same below TLS.</summary>
    public bool TryReceiveRaw(Span<byte> destination, out int bytes)
    {
        try
        {
            bytes = _socket.Receive(destination, SocketFlags.None, out var error);
            return error == SocketError.Success || (error == SocketError.WouldBlock ? false : throw Broken(error));
        }
        catch (ObjectDisposedException)
        {
            throw Broken(SocketError.OperationAborted);
        }
    }

    /// <summary>Sends as much as the socket takes now, which may be nothing. Returns false if the connection is broken.</summary>
    public bool TrySend(List<ArraySegment<byte>> segments, out int bytes) =>
        Tls is { } tls ? tls.TrySend(segments, out bytes) : TrySendRaw(segments, out bytes);

    /// <summary>The same below TLS.</summary>
    public bool TrySendRaw(List<ArraySegment<byte>> segments, out int bytes)
    {
        try
        {
            SocketError error;
            bytes = segments is [var only]
                ? _socket.Send(only.AsSpan(), SocketFlags.None, out error)
                : _socket.Send(segments, SocketFlags.None, out error);
            return error is SocketError.Success or SocketError.WouldBlock;
        }
        catch (ObjectDisposedException)
        {
            bytes = 0;
            return false;
        }
    }

    /// <summary>Completes when there is something to receive, or when the connection is stopped or has ended.</summary>
    public ValueTask WaitToReceiveAsync()
    {
        _readable.Reset();
        var task = new ValueTask(this, _readable.Version);
        lock (_gate)
        {
            if (_isStopped || _isClosed) return default;
            if (Tls is { MayHaveMore: true })
            {
                ResumeLater(_resumeReader);
                return task;
            }

            _reader = _resumeReader;
            if (TryArm()) return task;
        }

        Abort();
        return task;
    }

    /// <summary>Calls back once, on another thread, when the socket takes more bytes or the connection has ended.</summary>
    public void WaitToSend(Action resume)
    {
        lock (_gate)
        {
            _sender = resume;
            if (!_isClosed && TryArm()) return;
        }

        Abort();
    }

    /// <summary>Ends the reading. Answers can still be sent.</summary>
    public void Stop()
    {
        Action? reader;
        lock (_gate)
        {
            _isStopped = true;
            (reader, _reader) = (_reader, null);
        }

        ResumeLater(reader);
    }

    /// <summary>Resets the connection. What the client has not received yet is lost.</summary>
    public void Abort() => Close(resets: true);

    /// <summary>Ends the connection after the bytes that were sent.</summary>
    public void Dispose()
    {
        Close(resets: false);
        Tls?.Dispose();
    }

    /// <summary>If the connection ends from now on, its socket stays open until <see cref="ReleaseSocket"/>.</summary>
    public void KeepSocket()
    {
        lock (_gate) _keepsSocket = !_isClosed;
    }

    /// <summary>Closes the socket if the connection has ended meanwhile.</summary>
    /// <param name="isSilent">Discards the connection without notifying the client.</param>
    public void ReleaseSocket(bool isSilent)
    {
        bool isDue, resets;
        lock (_gate) (isDue, resets, _keepsSocket) = (_keepsSocket && _isClosed, isSilent || _resets, false);
        if (!isDue) return;

        if (isSilent) TcpPeer.Mute(_socket);
        CloseSocket(resets);
    }

    /// <summary>Resumes one waiter on this thread. The other is resumed on another thread.</summary>
    public void OnReady(Readiness ready)
    {
        Action? resume = null;
        bool isArmed;
        lock (_gate)
        {
            if (_sender is not null && (ready & (Readiness.Write | Readiness.Failure)) != 0) (resume, _sender) = (_sender, null);
            else if ((ready & (Readiness.Read | Readiness.Failure)) != 0) (resume, _reader) = (_reader, null);
            isArmed = _isClosed || (_reader ?? _sender) is null || TryArm();
        }

        if (!isArmed) Abort();
        resume?.Invoke();
    }

    void IValueTaskSource.GetResult(short token) => _readable.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource.GetStatus(short token) => _readable.GetStatus(token);

    void IValueTaskSource.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _readable.OnCompleted(continuation, state, token, flags);

    private static IPEndPoint Plain(EndPoint? endPoint) =>
        endPoint is IPEndPoint known ? known.Unmapped : throw new SocketException((int)SocketError.NotConnected);

    private static IOException Broken(SocketError error) => new($"The connection was lost: {error}.");

    // The caller may hold locks.
    private static void ResumeLater(Action? resume)
    {
        if (resume is not null) ThreadPool.UnsafeQueueUserWorkItem(static action => action(), resume, preferLocal: false);
    }

    private bool TryArm()
    {
        var wanted = (_reader is null ? Readiness.None : Readiness.Read) | (_sender is null ? Readiness.None : Readiness.Write);
        var isKnown = _wasArmed;
        _wasArmed = true;
        return SocketThreads.TryArm(_socket.SafeHandle, _token, wanted, isKnown);
    }

    private void Close(bool resets)
    {
        Action? reader, sender;
        bool wasClosed, keepsSocket;
        lock (_gate)
        {
            (wasClosed, keepsSocket, _isClosed) = (_isClosed, _keepsSocket, true);
            if (!wasClosed) _resets = resets;
            (reader, sender, _reader, _sender) = (_reader, _sender, null, null);
        }

        if (!wasClosed)
        {
            SocketThreads.Remove(_token);
            if (!keepsSocket) CloseSocket(resets);
        }

        ResumeLater(reader);
        ResumeLater(sender);
    }

    private void CloseSocket(bool resets)
    {
        if (resets) _socket.Close(timeout: 0);
        else CloseInOrder();
    }

    private void CloseInOrder()
    {
        try
        {
            _socket.LingerState = new LingerOption(enable: false, seconds: 0);
            _socket.Shutdown(SocketShutdown.Both);
        }
        catch (SocketException)
        {
            // The client has reset the connection.
        }

        _socket.Dispose();
    }
}
