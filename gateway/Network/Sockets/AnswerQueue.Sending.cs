namespace Gateway.Network.Sockets;

// The sending part. Only the thread that has set _sending runs it.
internal abstract partial class AnswerQueue<T>
{
    private readonly TcpConnection _connection;
    private readonly BatchSender _sender;
    private readonly Action _resumeSending;
    private List<T> _batch = [];
    private int _batchFrom;
    private int _batchEnd;
    private long _sendingSince;
    private long _unsentBytes;

    /// <summary>The bytes of answers that are ready, or in the batch that is being sent.</summary>
    public long UnsentBytes => Volatile.Read(ref _unsentBytes);

    /// <summary>The timestamp at which the running send began; 0 for none.</summary>
    public long SendingSince => Volatile.Read(ref _sendingSince);

    private void SendReady()
    {
        while (TryFillBatch())
        {
            Volatile.Write(ref _sendingSince, _time.GetTimestamp());
            if (!TryEndBatch()) return;
        }
    }

    private void ResumeSending()
    {
        if (TryEndBatch()) SendReady();
    }

    // After false, another thread is the sender.
    private bool TryEndBatch()
    {
        var progress = _sender.Send();
        if (progress == SendProgress.Partial) _connection.WaitToSend(_resumeSending);
        else FinishBatch(progress);
        return progress != SendProgress.Partial;
    }

    private bool TryFillBatch()
    {
        if (_batchEnd == _batch.Count)
        {
            _batch.Clear();
            _batchEnd = 0;
            lock (_gate)
            {
                if (_ready.Count == 0)
                {
                    _sending = false;
                    return false;
                }

                (_ready, _batch) = (_batch, _ready);
                _readyBytes = 0;
            }
        }

        _batchFrom = _batchEnd;
        var alone = _batch.Count - _batchFrom == 1;
        while (_batchEnd < _batch.Count && _sender.TryAdd(BytesOf(_batch[_batchEnd]), alone)) _batchEnd++;
        return true;
    }

    private void FinishBatch(SendProgress progress)
    {
        Volatile.Write(ref _sendingSince, 0);
        var bytes = _sender.Bytes;
        Interlocked.Add(ref _unsentBytes, -bytes);
        _sender.Clear();
        if (progress == SendProgress.Broken) _abort();

        var ended = default(EndedRequests);
        for (var i = _batchFrom; i < _batchEnd; i++) ended += End(_batch[i]);
        Release(ended);
        NoteSent(bytes);
    }
}
