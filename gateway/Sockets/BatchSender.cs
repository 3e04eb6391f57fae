using System.Net.Sockets;

namespace Gateway.Sockets;

/// <summary>Gathers ready replies and sends them with one system call, directly to the connection's socket.</summary>
/// <remarks>
/// The output pipe of the transport would copy every READ once more, and change the thread. The pipe stays empty, so nobody else
/// writes to the socket. Small replies are copied into one block, and large ones are sent from their own memory. Threading: one
/// batch at a time, by the sender of the connection.
/// </remarks>
internal sealed class BatchSender(Socket socket, BlockSource blocks, Action<SocketError> sent)
    : SocketAsyncEventArgs(true)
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

    /// <inheritdoc cref="TcpPeer.IsSilent"/>
    public bool IsPeerSilent(TimeSpan time) => TcpPeer.IsSilent(socket, time);

    /// <inheritdoc cref="TcpPeer.HasClosed"/>
    public bool HasPeerClosed() => TcpPeer.HasClosed(socket);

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
            _block ??= blocks.Rent(BlockBytes);
            if (_blockUsed + record.Count > _block.Length || _segments.Count + 1 > SegmentsMax) return false;
            record.AsSpan().CopyTo(_block.AsSpan(_blockUsed));
            _blockUsed += record.Count;
        }

        _bytes += record.Count;
        return true;
    }

    /// <summary>
    /// Sends the batch. Returns true if it is complete, with the result. Returns false if the callback will be called.
    /// </summary>
    public bool Send(out SocketError result)
    {
        CloseStretch();
        result = SocketError.Success;
        try
        {
            SetSegments();
            if (socket.SendAsync(this)) return false;
            result = SocketError;
        }
        catch (ObjectDisposedException)
        {
            result = SocketError.OperationAborted;
        }

        return true;
    }

    /// <summary>Clears the batch after it was sent or given up.</summary>
    public void Clear()
    {
        if (_block is not null) blocks.Return(_block);
        _block = null;
        _blockUsed = _blockStart = 0;
        _bytes = 0;
        _segments.Clear();
    }

    protected override void OnCompleted(SocketAsyncEventArgs e) => sent(e.SocketError);

    private void SetSegments()
    {
        if (_segments.Count == 1)
        {
            if (BufferList is not null) BufferList = null;
            SetBuffer(_segments[0].Array, _segments[0].Offset, _segments[0].Count);
        }
        else
        {
            if (Buffer is not null) SetBuffer(null, 0, 0);
            BufferList = _segments;
        }
    }

    private void CloseStretch()
    {
        if (_blockUsed == _blockStart) return;

        _segments.Add(new ArraySegment<byte>(_block!, _blockStart, _blockUsed - _blockStart));
        _blockStart = _blockUsed;
    }
}

/// <summary>Provides the memory into which a sender copies small replies.</summary>
internal readonly record struct BlockSource(Func<int, byte[]> Rent, Action<byte[]> Return);
