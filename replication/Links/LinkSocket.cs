using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;

namespace Gateway.Replication.Links;

/// <summary>The socket of a link. No call blocks, and the thread that the kernel wakes continues the work (ADR 40).</summary>
/// <remarks>One reader and one writer at a time. Any thread may dispose it. A wait may end spuriously.</remarks>
internal sealed class LinkSocket : IPolledSocket, IDisposable
{
    /// <summary>Not the threads of clients, which may all wait for a disk while a lease needs to be renewed.</summary>
    private static readonly EpollThreads Threads = new("links", Math.Clamp(Environment.ProcessorCount, 4, 16));

    private readonly Socket _socket;
    private readonly long _token;
    private readonly Waiter _reader = new();
    private readonly Waiter _writer = new();
    private volatile bool _isTrusted;

    // _gate guards the following fields.
    private readonly Lock _gate = new();
    private Readiness _awaited;
    private bool _wasArmed;
    private bool _isClosed;

    /// <param name="socket">Closed with this object. It must never be used with the asynchronous calls of the class library.</param>
    public LinkSocket(Socket socket)
    {
        _socket = socket;
        socket.Blocking = false;
        socket.NoDelay = true;
        _token = Threads.Add(this);
    }

    /// <summary>
    /// The handshake is over. Until then waits end in the thread pool: checking a certificate and opening a volume take long, and
    /// anybody can connect.
    /// </summary>
    public bool IsTrusted
    {
        get => _isTrusted;
        set => _isTrusted = value;
    }

    /// <exception cref="SocketException">The peer is unreachable.</exception>
    public async Task ConnectAsync(IPEndPoint peer, CancellationToken cancellation)
    {
        try
        {
            _socket.Connect(peer);
        }
        catch (SocketException begun) when (begun.SocketErrorCode is SocketError.WouldBlock or SocketError.InProgress)
        {
            await WaitAsync(Readiness.Write, cancellation);
            var error = (int)_socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.Error)!;
            if (error != 0) throw new SocketException(error);
        }
    }

    /// <summary>Returns false if nothing has arrived. Zero bytes are the end of the stream.</summary>
    /// <exception cref="IOException">The connection is broken or closed.</exception>
    public bool TryReceive(Span<byte> destination, out int bytes)
    {
        try
        {
            bytes = _socket.Receive(destination, SocketFlags.None, out var error);
            return Succeeded(error);
        }
        catch (ObjectDisposedException)
        {
            throw Broken(SocketError.OperationAborted);
        }
    }

    /// <summary>Returns how many bytes the socket took, which may be none.</summary>
    /// <exception cref="IOException">The connection is broken or closed.</exception>
    public int Send(ReadOnlySpan<byte> source)
    {
        try
        {
            var bytes = _socket.Send(source, SocketFlags.None, out var error);
            return Succeeded(error) ? bytes : 0;
        }
        catch (ObjectDisposedException)
        {
            throw Broken(SocketError.OperationAborted);
        }
    }

    /// <summary>Completes when the socket is ready or closed.</summary>
    /// <param name="direction"><see cref="Readiness.Read"/> or <see cref="Readiness.Write"/>.</param>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public async ValueTask WaitAsync(Readiness direction, CancellationToken cancellation)
    {
        var registration = direction == Readiness.Read
            ? cancellation.UnsafeRegister(static socket => ((LinkSocket)socket!).EndWaits(Readiness.Read), this)
            : cancellation.UnsafeRegister(static socket => ((LinkSocket)socket!).EndWaits(Readiness.Write), this);
        await BeginWait(direction, cancellation);
        registration.Unregister();
        cancellation.ThrowIfCancellationRequested();
    }

    /// <summary>Ends the connection after the bytes that were sent.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            if (_isClosed) return;
            _isClosed = true;
        }

        Threads.Remove(_token);
        try
        {
            _socket.Shutdown(SocketShutdown.Both);
        }
        catch (SocketException)
        {
            // It was never connected, or the peer has reset it.
        }

        _socket.Dispose();
        EndWaits(Readiness.Read | Readiness.Write);
    }

    // Resumes one waiter. The socket is armed again for the other, which the next thread gets.
    void IPolledSocket.OnReady(Readiness ready)
    {
        if ((ready & Readiness.Failure) != 0)
        {
            EndWaits(Readiness.Read | Readiness.Write);
            return;
        }

        Readiness resumed;
        bool isArmed;
        lock (_gate)
        {
            resumed = _awaited & ready;
            if (resumed == (Readiness.Read | Readiness.Write)) resumed = Readiness.Read;
            _awaited &= ~resumed;
            isArmed = _isClosed || _awaited == Readiness.None || TryArm();
        }

        if (!isArmed) Dispose();
        if (resumed == Readiness.None) return;
        if (_isTrusted) WaiterOf(resumed).Resume();
        else WaiterOf(resumed).ResumeInPool();
    }

    private static bool Succeeded(SocketError error) =>
        error == SocketError.Success || (error == SocketError.WouldBlock ? false : throw Broken(error));

    private static IOException Broken(SocketError error)
    {
        var cause = new SocketException((int)error);
        return new IOException(cause.Message, cause);
    }

    private Waiter WaiterOf(Readiness direction) => direction == Readiness.Read ? _reader : _writer;

    private ValueTask BeginWait(Readiness direction, CancellationToken cancellation)
    {
        ValueTask wait;
        lock (_gate)
        {
            if (_isClosed) throw Broken(SocketError.OperationAborted);
            if (cancellation.IsCancellationRequested) return default;

            wait = WaiterOf(direction).WaitAsync();
            _awaited |= direction;
            if (TryArm()) return wait;
        }

        Dispose();
        return wait;
    }

    private void EndWaits(Readiness directions)
    {
        lock (_gate)
        {
            directions &= _awaited;
            _awaited &= ~directions;
        }

        if ((directions & Readiness.Read) != 0) _reader.ResumeInPool();
        if ((directions & Readiness.Write) != 0) _writer.ResumeInPool();
    }

    private bool TryArm()
    {
        var isKnown = _wasArmed;
        _wasArmed = true;
        return Threads.TryArm(_socket.SafeHandle, _token, _awaited, isKnown);
    }
}
