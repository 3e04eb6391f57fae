using System.Buffers;
using System.Threading.Tasks.Sources;
using Gateway.Replication.Quorum;

namespace Gateway.Replication.Wire;

/// <summary>
/// One direction of a link within a process: heads are encoded and decoded as on a socket, payloads and appends are handed
/// over by reference.
/// </summary>
/// <remarks>
/// Threading: frames are posted from any thread, one reader takes them. A reader that waits runs on the thread that
/// posts, so a request that waits for nothing is answered without a change of thread; after
/// <see cref="FramesPerTurn"/> frames it moves on to the thread pool. A read that is not complete at once begins only when it is
/// awaited. Otherwise another thread could complete it first, and the reader would stay on the poster's thread.
/// </remarks>
internal sealed class FramePipe(int headBytesMax) : IFrameOutput, IFrameInput, IValueTaskSource<bool>, IThreadPoolWorkItem
{
    /// <summary>Frames that a poster's thread processes for others before it is released.</summary>
    private const int FramesPerTurn = 16;

    private readonly TaskCompletionSource _sent = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // Guarded by _gate, up to the blank line.
    private readonly Lock _gate = new();
    private readonly Queue<Frame> _frames = new();
    private int _waitingBytes;
    private bool _readerWaits;
    private bool _closed;
    private string? _failure;

    // The reader's.
    private Frame _current;
    private int _framesThisTurn;
    private ManualResetValueTaskSourceCore<bool> _arrival;
    private CancellationToken _cancellation;
    private CancellationTokenRegistration _registration;

    public bool CarriesPayloadChecksums => false;

    public int HeadBytesMax { get; set; } = FrameLimits.HandshakeHeadBytesMax;

    public FrameHeader Header => _current.Header;

    public ReadOnlyMemory<byte> Head => _current.Head is { } head ? head.AsMemory(0, _current.Header.HeadBytes) : default;

    public AppendRequest? SharedAppend => _current.Append;

    public bool TryPost<TMessage>(
        FrameKind kind, ulong requestId, in TMessage message, LentPayload payload = default, uint payloadCrc = 0)
        where TMessage : IWireMessage<TMessage>
    {
        var frame = Encode(kind, requestId, message, payload, payloadCrc);
        bool wake;
        lock (_gate)
        {
            // As on a socket, a frame is taken when nothing waits, however large.
            var bytes = FrameHeader.Bytes + frame.Header.HeadBytes;
            if (_closed || _waitingBytes != 0 && _waitingBytes + bytes > headBytesMax)
            {
                frame.ReturnHead();
                return false;
            }

            _waitingBytes += bytes;
            _frames.Enqueue(frame);
            wake = TakeWaiter();
        }

        if (payload.IsEmpty) payload.Release();
        if (wake) _arrival.SetResult(true);
        return true;
    }

    public ValueTask FlushAsync(CancellationToken cancellation) => ValueTask.CompletedTask;

    public async Task RunAsync(CancellationToken cancellation)
    {
        try
        {
            await _sent.Task.WaitAsync(cancellation);
            if (_failure is not null) throw new IOException(_failure);
        }
        finally
        {
            Close();
        }
    }

    /// <remarks>What was posted can still be read.</remarks>
    public void Close()
    {
        bool wake;
        lock (_gate)
        {
            _closed = true;
            wake = TakeWaiter();
        }

        _sent.TrySetResult();
        if (wake) _arrival.SetResult(true);
    }

    public void Fail(string cause)
    {
        lock (_gate)
        {
            if (!_closed) _failure = cause;
        }

        Close();
    }

    /// <summary>By the reader when it has ended: nothing more is taken, and what waits is released.</summary>
    public void Abandon()
    {
        Fail("the peer closed the link");
        Frame[] rest;
        lock (_gate)
        {
            rest = [_current, .. _frames];
            _current = default;
            _frames.Clear();
        }

        foreach (var frame in rest) frame.Drop();
    }

    public ValueTask<bool> ReadHeadAsync(CancellationToken cancellation)
    {
        _current.Drop();
        _current = default;
        cancellation.ThrowIfCancellationRequested();
        if (++_framesThisTurn <= FramesPerTurn && TryTake()) return new(true);

        (_framesThisTurn, _cancellation) = (0, cancellation);
        _arrival.Reset();
        return new(this, _arrival.Version);
    }

    public ValueTask<LentPayload> TakePayloadAsync(CancellationToken cancellation)
    {
        var payload = _current.Payload;
        _current = _current with { Payload = default };
        payload.Lender?.PayloadTaken();
        return new(payload);
    }

    bool IValueTaskSource<bool>.GetResult(short token)
    {
        _arrival.GetResult(token);
        _registration.Dispose();
        _cancellation.ThrowIfCancellationRequested();
        return TryTake();
    }

    ValueTaskSourceStatus IValueTaskSource<bool>.GetStatus(short token) => _arrival.GetStatus(token);

    void IValueTaskSource<bool>.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags)
    {
        _arrival.OnCompleted(continuation, state, token, flags);
        _registration = _cancellation.UnsafeRegister(static pipe => ((FramePipe)pipe!).Wake(), this);
        lock (_gate)
        {
            _readerWaits = _frames.Count == 0 && !_closed && !_cancellation.IsCancellationRequested;
            if (_readerWaits) return;
        }

        ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
    }

    void IThreadPoolWorkItem.Execute() => _arrival.SetResult(true);

    private static Frame Encode<TMessage>(
        FrameKind kind, ulong requestId, in TMessage message, LentPayload payload, uint payloadCrc)
        where TMessage : IWireMessage<TMessage>
    {
        // Entries never change, so all nodes can read the same ones. The limits count them as if they were encoded.
        if (message is JournalRequestFrame { Request: AppendRequest append })
        {
            var header = new FrameHeader(JournalRequestFrame.BytesOf(append), 0, requestId, kind, payload.Length, payloadCrc);
            return new Frame(header, null, HeadIsKept: true, payload, append);
        }

        using var writer = new WireWriter(256);
        message.Write(writer);
        var isKept = FrameKinds.ToRequest(kind) == FrameKind.Journal;
        var head = isKept ? new byte[writer.Bytes] : ArrayPool<byte>.Shared.Rent(writer.Bytes);
        writer.Written.CopyTo(head);
        return new Frame(
            new FrameHeader(writer.Bytes, 0, requestId, kind, payload.Length, payloadCrc), head, isKept, payload);
    }

    private bool TryTake()
    {
        lock (_gate)
        {
            if (!_frames.TryDequeue(out _current)) return false;
            _waitingBytes -= FrameHeader.Bytes + _current.Header.HeadBytes;
        }

        _current.Header.Check(HeadBytesMax);
        return true;
    }

    private void Wake()
    {
        bool wake;
        lock (_gate) wake = TakeWaiter();
        if (wake) _arrival.SetResult(true);
    }

    // Under the gate: true for the one that is to wake the reader.
    private bool TakeWaiter()
    {
        var waits = _readerWaits;
        _readerWaits = false;
        return waits;
    }

    private readonly record struct Frame(
        FrameHeader Header, byte[]? Head, bool HeadIsKept, LentPayload Payload, AppendRequest? Append = null)
    {
        public void Drop()
        {
            ReturnHead();
            Payload.Release();
        }

        public void ReturnHead()
        {
            if (Head is not null && !HeadIsKept) ArrayPool<byte>.Shared.Return(Head);
        }
    }
}
