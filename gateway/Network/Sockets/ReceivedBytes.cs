using Gateway.Replication;

namespace Gateway.Network.Sockets;

/// <summary>The bytes of one connection that were received and are not part of a message yet.</summary>
/// <remarks>
/// For the connection's reader. While it waits, it keeps no more than twice what the client has sent, or 4 KiB. So thousands of clients
/// that are idle, or stop in the middle of a message, take little memory.
/// </remarks>
internal sealed class ReceivedBytes
{
    /// <summary>More than an assembler may wait for. Requests that arrive together are read, and committed, together.</summary>
    private const int ReceiveBytes = 128 << 10;

    private static readonly BufferPool Buffers = new(ReceiveBytes, retainedBytesMax: 4 << 20);

    private byte[] _buffer = [];
    private int _start;
    private int _end;

    public ReadOnlySpan<byte> Unread => _buffer.AsSpan(_start, _end - _start);

    /// <summary>Returns where the next bytes go.</summary>
    public Span<byte> MakeRoom()
    {
        if (_buffer.Length < ReceiveBytes) MoveTo(Buffers.Rent(ReceiveBytes));
        else if (_start > 0) MoveTo(_buffer);
        return _buffer.AsSpan(_end);
    }

    public void Add(int bytes) => _end += bytes;

    public void Consume(int bytes) => _start += bytes;

    /// <summary>Call before the reader waits.</summary>
    public void Shrink()
    {
        if (Unread.IsEmpty) MoveTo([]);
        else if (_buffer.Length == ReceiveBytes && Unread.Length <= ReceiveBytes / 2) MoveTo(Buffers.Rent(Unread.Length));
    }

    public void Clear()
    {
        _start = _end;
        Shrink();
    }

    private void MoveTo(byte[] buffer)
    {
        Unread.CopyTo(buffer);
        if (_buffer != buffer && _buffer.Length > 0) Buffers.Return(_buffer);
        (_buffer, _start, _end) = (buffer, 0, _end - _start);
    }
}
