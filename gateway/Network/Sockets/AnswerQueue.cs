using Gateway.Replication;

namespace Gateway.Network.Sockets;

/// <summary>Keeps the requests of one connection from their start until their answers are sent, and sends the answers.</summary>
/// <typeparam name="T">The bytes to send, and the request that they answer.</typeparam>
/// <remarks>
/// Threading: the reader admits requests, and any thread may answer them. One thread at a time is the sender. It sends all ready
/// answers, if possible with one system call, until none is left. Answers that other threads add meanwhile are queued. Bounds: the
/// reader admits a request only after <see cref="TakeRoomAsync"/>.
/// </remarks>
internal abstract partial class AnswerQueue<T> : ICorked
{
    /// <summary>How many answers may wait for a common system call behind a <see cref="Cork"/>.</summary>
    private const int HeldAnswersMax = 64;

    private const int HeldBytesMax = 128 << 10;

    /// <summary>A client that leaves this many answers in the queue is treated as disconnected, whatever its socket reports.</summary>
    private const int ReadyAnswersMax = 16_384;

    private readonly Action _abort;
    private readonly TimeProvider _time;

    // _gate guards the following fields up to the blank line.
    private readonly Lock _gate = new();
    private List<T> _ready = [];
    private long _readyBytes;
    private int _outstanding;
    private int _suspended;
    private long _outstandingBytes;
    private bool _sending;
    private bool _aborted;
    private long _roomWanted;
    private TaskCompletionSource? _room;
    private TaskCompletionSource? _drained;

    /// <param name="connection">The answers are sent to its socket.</param>
    /// <param name="abort">Ends the connection. May be called more than once.</param>
    protected AnswerQueue(TcpConnection connection, Action abort, TimeProvider time)
    {
        (_connection, _abort, _time) = (connection, abort, time);
        _sender = new BatchSender(connection);
        _resumeSending = ResumeSending;
    }

    public bool IsIdle
    {
        get
        {
            lock (_gate) return _outstanding == 0;
        }
    }

    /// <summary>
    /// Waits until this connection may have another request of this size, and reserves its bytes from the memory that all connections
    /// share. Normally there is no wait. One caller at a time: the reader.
    /// </summary>
    /// <exception cref="OperationCanceledException">The connection has ended. No bytes were taken.</exception>
    public ValueTask TakeRoomAsync(int bytes, TransferBudget memory, CancellationToken cancellation)
    {
        bool fits;
        lock (_gate) fits = Fits(bytes);
        return fits && memory.TryTake(bytes) ? default : TakeRoomLaterAsync(bytes, memory, cancellation);
    }

    /// <summary>Sends the answer, now or together with others. Returns false if the connection has ended.</summary>
    public bool Send(in T answer)
    {
        var send = false;
        bool overflows, dropped;
        lock (_gate)
        {
            overflows = _ready.Count >= ReadyAnswersMax;
            dropped = _aborted || overflows;
            if (!dropped)
            {
                _ready.Add(answer);
                _readyBytes += BytesOf(answer).Count;
                Interlocked.Add(ref _unsentBytes, BytesOf(answer).Count);
                var held = _ready.Count < HeldAnswersMax && _readyBytes < HeldBytesMax && Cork.TryHold(this);
                send = !_sending && !held;
                if (send) _sending = true;
            }
        }

        if (dropped) Release(End(answer));
        if (overflows) _abort();
        if (send) SendReady();
        return !dropped;
    }

    /// <summary>Sends the answers that were held back.</summary>
    public void Uncork()
    {
        lock (_gate)
        {
            if (_sending || _ready.Count == 0) return;
            _sending = true;
        }

        SendReady();
    }

    /// <summary>Completes when all admitted requests have ended and their answers are sent.</summary>
    public Task DrainAsync()
    {
        Uncork();
        lock (_gate)
        {
            if (_outstanding == 0) return Task.CompletedTask;

            _drained ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return _drained.Task;
        }
    }

    /// <summary>Drops all further answers, and ends the wait for memory.</summary>
    public void Abort()
    {
        TaskCompletionSource? room;
        lock (_gate)
        {
            _aborted = true;
            (room, _room) = (_room, null);
        }

        room?.TrySetCanceled();
    }

    /// <summary>Counts a new request. It must be answered or released exactly once.</summary>
    protected void Admit(long bytes)
    {
        lock (_gate)
        {
            _outstanding++;
            _outstandingBytes += bytes;
        }
    }

    /// <summary>
    /// Called before a request waits for something outside this connection. The request no longer counts for the limits, so that
    /// later requests need not wait for its end.
    /// </summary>
    protected void Suspend(long bytes)
    {
        TaskCompletionSource? room;
        lock (_gate)
        {
            _suspended++;
            _outstandingBytes -= bytes;
            room = TakeFittingRoom();
        }

        room?.TrySetResult();
    }

    /// <summary>Stops counting requests that have ended.</summary>
    protected void Release(in EndedRequests ended)
    {
        if (ended.Count == 0) return;

        TaskCompletionSource? room, drained = null;
        lock (_gate)
        {
            _outstanding -= ended.Count;
            _suspended -= ended.Suspended;
            _outstandingBytes -= ended.Bytes;
            room = TakeFittingRoom();
            if (_outstanding == 0) (drained, _drained) = (_drained, null);
        }

        room?.TrySetResult();
        drained?.TrySetResult();
    }

    protected void AbortConnection() => _abort();

    protected abstract ArraySegment<byte> BytesOf(in T answer);

    /// <summary>Whether the connection may have this many running requests, with this many bytes in total.</summary>
    protected abstract bool Allows(int requests, long bytes);

    /// <summary>Called when the answer was sent or dropped. Returns its memory, and that of the request that it ends.</summary>
    protected abstract EndedRequests End(in T answer);

    /// <summary>Called by the sender after each batch, when its answers have ended.</summary>
    protected abstract void NoteSent(long bytes);

    private async ValueTask TakeRoomLaterAsync(int bytes, TransferBudget memory, CancellationToken cancellation)
    {
        await RoomAsync(bytes);
        await memory.TakeAsync(bytes, cancellation);
    }

    private Task RoomAsync(long bytes)
    {
        lock (_gate)
        {
            if (_aborted) return Task.FromCanceled(new CancellationToken(canceled: true));
            if (Fits(bytes)) return Task.CompletedTask;

            _roomWanted = bytes;
            _room = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return _room.Task;
        }
    }

    // A single request is always admitted, however large.
    private bool Fits(long bytes) =>
        _outstanding == _suspended || Allows(_outstanding + 1, _outstandingBytes + bytes);

    private TaskCompletionSource? TakeFittingRoom()
    {
        if (_room is null || !Fits(_roomWanted)) return null;

        var room = _room;
        _room = null;
        return room;
    }
}

/// <summary>Requests that have ended. Bytes is the size of those that were not suspended.</summary>
internal readonly record struct EndedRequests(int Count, int Suspended, long Bytes)
{
    public static EndedRequests operator +(EndedRequests left, EndedRequests right) =>
        new(left.Count + right.Count, left.Suspended + right.Suspended, left.Bytes + right.Bytes);
}
