using System.Buffers;
using System.Runtime.CompilerServices;

namespace Gateway.Replication.Links;

/// <summary>
/// The bytes of a link, buffered in both directions. TLS reads and writes records of 16 KiB, and would make a system call for each.
/// </summary>
/// <remarks>
/// One reader and one writer at a time; any thread may dispose it. Written bytes may wait for <see cref="FlushAsync"/>. A buffer is kept
/// only while it has bytes. It cannot seek, and has no blocking calls.
/// </remarks>
/// <param name="socket">Closed with the stream.</param>
internal sealed class LinkStream(LinkSocket socket) : Stream
{
    /// <summary>Few system calls, and the bytes are still in the processor's cache when they are used.</summary>
    public const int BufferBytes = 128 << 10;

    /// <summary>The buffer of a peer that has not authenticated.</summary>
    private const int HandshakeBufferBytes = 4 << 10;

    /// <summary>So many bytes are worth a system call of their own, without a copy. More than a TLS record has.</summary>
    private const int DirectBytesMin = 32 << 10;

    /// <summary>After this many consecutive reads, a link yields to others that wait for a thread.</summary>
    private const int ReadsPerTurn = 16;

    private byte[]? _received;
    private int _receivedStart;
    private int _receivedEnd;
    private int _readsLeft = 1;
    private byte[]? _unsent;
    private int _unsentBytes;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <inheritdoc cref="LinkSocket.IsTrusted"/>
    public void Trust() => socket.IsTrusted = true;

    /// <summary>Returns the next byte without taking it.</summary>
    /// <exception cref="IOException">The connection has ended.</exception>
    public async ValueTask<byte> PeekAsync(CancellationToken cancellation)
    {
        _ = await ReadAsync(Memory<byte>.Empty, cancellation);
        return _received is { } received ? received[_receivedStart] : throw new EndOfStreamException();
    }

    /// <remarks>With an empty buffer it waits until there is something to read, as TLS expects.</remarks>
    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        _received is null ? ReceiveAsync(buffer, cancellationToken) : new(Take(buffer.Span));

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        TryKeep(buffer.Span) ? default : FlushAndWriteAsync(buffer, cancellationToken);

    public override Task FlushAsync(CancellationToken cancellationToken) => SendKeptAsync(cancellationToken).AsTask();

    public override void Flush() => throw new NotSupportedException();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    // The reader and the writer may still use their buffers, so these are left to the garbage collector.
    protected override void Dispose(bool disposing)
    {
        if (disposing) socket.Dispose();
        base.Dispose(disposing);
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<int> ReceiveAsync(Memory<byte> destination, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        var isDirect = destination.Length >= DirectBytesMin;
        int bytes;
        while (_readsLeft == 0 || !(isDirect ? TryReceive(destination.Span, out bytes) : TryFill(out bytes)))
        {
            await socket.WaitAsync(Readiness.Read, cancellation);
            _readsLeft = ReadsPerTurn;
        }

        if (bytes != 0) return isDirect ? bytes : Take(destination.Span);

        // What follows the end of a link may take long.
        await Task.Yield();
        return 0;
    }

    private bool TryFill(out int bytes)
    {
        var buffer = ArrayPool<byte>.Shared.Rent(socket.IsTrusted ? BufferBytes : HandshakeBufferBytes);
        var hasArrived = TryReceive(buffer, out bytes);
        if (hasArrived && bytes != 0) (_received, _receivedStart, _receivedEnd) = (buffer, 0, bytes);
        else ArrayPool<byte>.Shared.Return(buffer);
        return hasArrived;
    }

    // After a short read the socket is empty. Asking it again would cost a system call.
    private bool TryReceive(Span<byte> destination, out int bytes)
    {
        var hasArrived = socket.TryReceive(destination, out bytes);
        _readsLeft = bytes == destination.Length ? _readsLeft - 1 : 0;
        return hasArrived;
    }

    private int Take(Span<byte> destination)
    {
        var bytes = Math.Min(destination.Length, _receivedEnd - _receivedStart);
        _received.AsSpan(_receivedStart, bytes).CopyTo(destination);
        _receivedStart += bytes;
        if (_receivedStart != _receivedEnd) return bytes;

        ArrayPool<byte>.Shared.Return(_received!);
        _received = null;
        return bytes;
    }

    private bool TryKeep(ReadOnlySpan<byte> source)
    {
        if (source.Length >= DirectBytesMin || source.Length > BufferBytes - _unsentBytes) return false;

        _unsent ??= ArrayPool<byte>.Shared.Rent(BufferBytes);
        source.CopyTo(_unsent.AsSpan(_unsentBytes));
        _unsentBytes += source.Length;
        return true;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    private async ValueTask FlushAndWriteAsync(ReadOnlyMemory<byte> source, CancellationToken cancellation)
    {
        await SendKeptAsync(cancellation);
        if (!TryKeep(source.Span)) await SendAsync(source, cancellation);
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    private async ValueTask SendKeptAsync(CancellationToken cancellation)
    {
        if (_unsent is not { } unsent) return;

        await SendAsync(unsent.AsMemory(0, _unsentBytes), cancellation);
        (_unsent, _unsentBytes) = (null, 0);
        ArrayPool<byte>.Shared.Return(unsent);
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    private async ValueTask SendAsync(ReadOnlyMemory<byte> source, CancellationToken cancellation)
    {
        while (true)
        {
            source = source[socket.Send(source.Span)..];
            if (source.IsEmpty) return;
            await socket.WaitAsync(Readiness.Write, cancellation);
        }
    }
}
