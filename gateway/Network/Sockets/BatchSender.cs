namespace Gateway.Network.Sockets;

/// <summary>Gathers ready replies and sends them with one system call.</summary>
/// <remarks>
/// Small replies are copied into one block, and large ones are sent from their own memory. Threading: one batch at a time, by the sender
/// of the connection.
/// </remarks>
internal sealed class BatchSender(TcpConnection connection)
{
    /// <summary>With more segments the runtime would allocate memory for each call.</summary>
    private const int SegmentsMax = 8;

    private const int BatchBytesMax = 2 << 20;
    private const int BlockBytes = 64 << 10;
    private const int CopiedBytesMax = 8 << 10;

    private readonly List<ArraySegment<byte>> _segments = new(SegmentsMax);
    private byte[]? _block;
    private int _blockUsed;
    private int _blockStart;
    private long _bytes;

    /// <summary>The size of the batch in bytes.</summary>
    public long Bytes => _bytes;

    /// <summary>Adds a reply. Returns false if the batch is full. The first reply always fits.</summary>
    public bool TryAdd(ArraySegment<byte> record, bool alone)
    {
        if (_bytes > 0 && _bytes + record.Count > BatchBytesMax) return false;

        if (alone || record.Count > CopiedBytesMax)
        {
            // The open part of the block becomes a segment too, so two are needed.
            if (_segments.Count + 2 > SegmentsMax) return false;
            CloseStretch();
            _segments.Add(record);
        }
        else
        {
            _block ??= TransferBuffers.Shared.Rent(BlockBytes);
            if (_blockUsed + record.Count > _block.Length || _segments.Count + 1 > SegmentsMax) return false;
            record.AsSpan().CopyTo(_block.AsSpan(_blockUsed));
            _blockUsed += record.Count;
        }

        _bytes += record.Count;
        return true;
    }

    /// <summary>Sends as much of the batch as the socket takes now.</summary>
    public SendProgress Send()
    {
        CloseStretch();
        if (!connection.TrySend(_segments, out var sent)) return SendProgress.Broken;

        var whole = 0;
        for (; whole < _segments.Count && sent >= _segments[whole].Count; whole++) sent -= _segments[whole].Count;
        _segments.RemoveRange(0, whole);
        if (_segments.Count == 0) return SendProgress.Complete;

        _segments[0] = _segments[0][sent..];
        return SendProgress.Partial;
    }

    /// <summary>Clears the batch after it was sent or abandoned.</summary>
    public void Clear()
    {
        if (_block is not null) TransferBuffers.Shared.Return(_block);
        _block = null;
        _blockUsed = _blockStart = 0;
        _bytes = 0;
        _segments.Clear();
    }

    private void CloseStretch()
    {
        if (_blockUsed == _blockStart) return;

        _segments.Add(new ArraySegment<byte>(_block!, _blockStart, _blockUsed - _blockStart));
        _blockStart = _blockUsed;
    }
}

/// <summary>How far a batch was sent.</summary>
internal enum SendProgress
{
    Complete,

    /// <summary>The socket is full. The rest must be sent later.</summary>
    Partial,

    Broken,
}
