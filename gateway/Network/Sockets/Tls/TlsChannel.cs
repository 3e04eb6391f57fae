namespace Gateway.Network.Sockets.Tls;

/// <summary>Moves bytes between the socket of a connection and its <see cref="TlsSession"/>. No call blocks.</summary>
/// <remarks>Threading: one reader and one sender at a time. An idle channel holds no pooled memory.</remarks>
internal sealed class TlsChannel(TcpConnection connection, TlsSession session) : IDisposable
{
    /// <summary>Of plain text for one system call.</summary>
    private const int BlockBytes = 4 * TlsSession.RecordBytesMax;

    private readonly ReceivedBytes _received = new();
    private readonly List<ArraySegment<byte>> _unsent = [ArraySegment<byte>.Empty];
    private byte[]? _block;

    /// <summary>The plain text that is encrypted, and not yet reported as sent.</summary>
    private int _encryptedBytes;

    /// <summary>There may be something to receive even if the socket has nothing.</summary>
    public bool MayHaveMore { get; private set; }

    /// <summary>Encrypts the connection from now on. Returns true if the client has shown a trusted certificate.</summary>
    /// <param name="connection">Nobody else reads or sends meanwhile.</param>
    /// <exception cref="IOException">The handshake has failed, or the connection has ended.</exception>
    public static async Task<bool> AcceptAsync(TcpConnection connection, TlsIdentity identity)
    {
        var session = TlsSession.Of(identity);
        connection.Tls = new TlsChannel(connection, session);
        await connection.Tls.ShakeAsync();
        return session.HasClientCertificate;
    }

    /// <inheritdoc cref="TcpConnection.TryReceive"/>
    public bool TryReceive(Span<byte> destination, out int bytes)
    {
        bytes = MayHaveMore ? Decrypt(destination) : 0;
        if (bytes == 0 && !session.HasEnded && TryFill(out var isAtEnd))
        {
            if (isAtEnd) return true;

            bytes = Decrypt(destination);
        }

        if (_received.Unread.IsEmpty) _received.Shrink();
        return bytes > 0 || session.HasEnded;
    }

    /// <summary>As <see cref="TcpConnection.TrySend"/>. The next call must begin with the bytes that were not sent.</summary>
    public bool TrySend(List<ArraySegment<byte>> segments, out int bytes)
    {
        bytes = 0;
        try
        {
            while (TryFlush())
            {
                bytes += _encryptedBytes;
                if (!TryEncrypt(segments, bytes)) break;
            }

            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    /// <summary>Call when the reader has ended, and all answers have.</summary>
    public void Dispose()
    {
        session.Dispose();
        _received.Clear();
        ReturnBlock();
    }

    private async Task ShakeAsync()
    {
        while (!MayHaveMore)
        {
            _received.Shrink();
            await connection.WaitToReceiveAsync();
            if (connection.IsStopped || (TryFill(out var isAtEnd) && isAtEnd)) throw new IOException("the connection was closed");
            try
            {
                MayHaveMore = session.TryAccept(_received);
            }
            finally
            {
                // After a failure, this is the alert.
                await FlushAsync();
            }
        }
    }

    private async Task FlushAsync()
    {
        while (!TryFlush())
        {
            var writable = new TaskCompletionSource();
            connection.WaitToSend(writable.SetResult);
            await writable.Task;
        }

        ReturnBlock();
    }

    private bool TryFill(out bool isAtEnd)
    {
        var hasArrived = connection.TryReceiveRaw(_received.MakeRoom(), out var bytes);
        if (hasArrived) _received.Add(bytes);
        isAtEnd = bytes == 0;
        return hasArrived;
    }

    private int Decrypt(Span<byte> destination)
    {
        var bytes = 0;
        while (bytes < destination.Length && session.Decrypt(_received, destination[bytes..]) is > 0 and var more) bytes += more;
        MayHaveMore = bytes == destination.Length || session.HasEnded;
        return bytes;
    }

    /// <summary>False if the socket is full.</summary>
    private bool TryFlush()
    {
        _block ??= TransferBuffers.Shared.Rent(BlockBytes);
        while (true)
        {
            if (_unsent[0].Count == 0) _unsent[0] = new(_block, 0, session.TakeOutput(_block));
            if (_unsent[0].Count == 0) return true;
            if (!connection.TrySendRaw(_unsent, out var sent)) throw new IOException("the connection was lost");

            _unsent[0] = _unsent[0][sent..];
            if (_unsent[0].Count > 0) return false;
        }
    }

    /// <summary>False if nothing is left.</summary>
    private bool TryEncrypt(List<ArraySegment<byte>> segments, int skipped)
    {
        var filled = _encryptedBytes = 0;
        foreach (var segment in segments)
        {
            var rest = segment.AsSpan(Math.Min(skipped, segment.Count));
            skipped -= segment.Count - rest.Length;
            while (Math.Min(rest.Length, Math.Min(TlsSession.RecordBytesMax, BlockBytes - _encryptedBytes)) is > 0 and var count)
            {
                session.Encrypt(rest[..count]);
                filled += session.TakeOutput(_block.AsSpan(filled));
                _encryptedBytes += count;
                rest = rest[count..];
            }
        }

        _unsent[0] = new(_block!, 0, filled);
        if (_encryptedBytes == 0) ReturnBlock();
        return _encryptedBytes > 0;
    }

    private void ReturnBlock()
    {
        if (_block is not null) TransferBuffers.Shared.Return(_block);
        (_block, _unsent[0]) = (null, ArraySegment<byte>.Empty);
    }
}
