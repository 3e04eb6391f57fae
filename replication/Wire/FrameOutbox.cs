namespace Gateway.Replication.Wire;

/// <summary>Frames on their way out over a stream: encoded at once, written together by one loop.</summary>
/// <remarks>
/// Threading: <see cref="TryPost"/> from any thread; one caller runs <see cref="RunAsync"/>. What is posted while a
/// write is in progress leaves with the next one, so a busy link does few, large writes. Payloads are not
/// copied: their lender keeps them until notified. A loop that waits runs on the thread that posts a short frame, for one write. So the
/// stream must never block.
/// </remarks>
public sealed class FrameOutbox(Stream output, int headBytesMax) : IFrameOutput
{
    /// <summary>Encrypting and sending more than this is worth another thread, so that the poster can serve the next node.</summary>
    internal const int ShortBytesMax = 256 << 10;

    private readonly Waiter _writer = new();

    // _gate guards the following fields.
    private readonly Lock _gate = new();
    private Batch _filling = new();
    private bool _writerWaits;

    /// <summary>The loop runs on the thread of a poster.</summary>
    private bool _isOnLoan;
    private bool _closed;
    private string? _failure;

    public bool CarriesPayloadChecksums => true;

    public bool TryPost<TMessage>(
        FrameKind kind, ulong requestId, in TMessage message, LentPayload payload = default, uint payloadCrc = 0)
        where TMessage : IWireMessage<TMessage>
    {
        bool wakes, isShort;
        lock (_gate)
        {
            if (_closed) return false;

            var heads = _filling.Heads;
            var start = heads.Bytes;
            heads.Reserve(FrameHeader.Bytes);
            message.Write(heads);

            // A frame is taken when nothing waits, however large: it is within the frame bound.
            if (start != 0 && heads.Bytes > headBytesMax)
            {
                heads.Truncate(start);
                return false;
            }

            FrameHeader.Seal(heads.Written[start..], requestId, kind, payload.Length, payloadCrc);
            if (!payload.IsEmpty) _filling.Payloads.Add((heads.Bytes, payload));
            else payload.Release();
            (wakes, _writerWaits) = (_writerWaits, false);
            isShort = heads.Bytes + payload.Length <= ShortBytesMax;
            if (wakes) _isOnLoan = isShort;
        }

        if (wakes && isShort) _writer.Resume();
        else if (wakes) Workers.Run(_writer);
        return true;
    }

    public async ValueTask FlushAsync(CancellationToken cancellation)
    {
        var posted = new Batch();
        lock (_gate) (posted, _filling) = (_filling, posted);
        try
        {
            await WriteAsync(posted, cancellation);
        }
        finally
        {
            posted.Release();
            posted.Heads.Dispose();
        }
    }

    /// <summary>Releases every payload before it returns.</summary>
    public async Task RunAsync(CancellationToken cancellation)
    {
        var writing = new Batch();
        await using var registration = cancellation.UnsafeRegister(static outbox => ((FrameOutbox)outbox!).Wake(), this);
        try
        {
            while (true)
            {
                await WaitForWorkAsync(cancellation);
                cancellation.ThrowIfCancellationRequested();
                bool last;
                lock (_gate)
                {
                    (writing, _filling) = (_filling, writing);
                    if (_failure is not null) throw new IOException(_failure);
                    last = _closed;
                }

                await WriteAsync(writing, cancellation);
                writing.Clear();
                if (last) return;
            }
        }
        finally
        {
            Close();
            writing.Release();
            writing.Heads.Dispose();
            lock (_gate)
            {
                _filling.Release();
                _filling.Heads.Dispose();
            }

            // The caller goes on to close the link, which may wait for the poster.
            await ReturnThreadAsync();
        }
    }

    public void Close()
    {
        lock (_gate) _closed = true;
        Wake();
    }

    public void Fail(string cause)
    {
        lock (_gate)
        {
            if (_closed) return;
            _closed = true;
            _failure = cause;
        }

        Wake();
    }

    private void Wake()
    {
        lock (_gate)
        {
            if (!_writerWaits) return;
            (_writerWaits, _isOnLoan) = (false, false);
        }

        _writer.ResumeInPool();
    }

    // Completes when there is something to do. If there is already, a poster gets its thread back.
    private ValueTask WaitForWorkAsync(CancellationToken cancellation)
    {
        lock (_gate)
        {
            _writerWaits = _filling.Heads.Bytes == 0 && !_closed && !cancellation.IsCancellationRequested;
            if (_writerWaits) return _writer.WaitAsync();
        }

        return ReturnThreadAsync();
    }

    private async ValueTask ReturnThreadAsync()
    {
        if (!_isOnLoan) return;

        _isOnLoan = false;
        await Task.Yield();
    }

    private async ValueTask WriteAsync(Batch batch, CancellationToken cancellation)
    {
        var written = 0;
        for (; batch.Released < batch.Payloads.Count; batch.Released++)
        {
            var (headEnd, payload) = batch.Payloads[batch.Released];
            await output.WriteAsync(batch.Heads.Memory[written..headEnd], cancellation);
            await output.WriteAsync(payload.Bytes, cancellation);
            written = headEnd;
            payload.Release();
        }

        if (written != batch.Heads.Bytes) await output.WriteAsync(batch.Heads.Memory[written..], cancellation);
        await output.FlushAsync(cancellation);
    }

    private sealed class Batch
    {
        public WireWriter Heads { get; } = new(16 << 10);

        public List<(int HeadEnd, LentPayload Payload)> Payloads { get; } = [];

        public int Released { get; set; }

        public void Clear()
        {
            Heads.Clear();
            Payloads.Clear();
            Released = 0;
        }

        public void Release()
        {
            for (; Released < Payloads.Count; Released++) Payloads[Released].Payload.Release();
            Clear();
        }
    }
}
