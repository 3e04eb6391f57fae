using System.Buffers;

namespace Gateway.Administration.Api.Files;

/// <summary>
/// The body of a response, for <see cref="System.IO.Compression.ZipArchive"/>. That writes some headers synchronously, which Kestrel
/// refuses. They wait here for the next asynchronous write.
/// </summary>
/// <remarks>A response can only be written. The other members throw, as <see cref="Stream"/> requires.</remarks>
internal sealed class ArchiveStream(Transfer transfer) : Stream
{
    private const int SendBytesMin = 64 << 10;

    private readonly ArrayBufferWriter<byte> _waiting = new();

    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    public override void Write(ReadOnlySpan<byte> buffer) => _waiting.Write(buffer);

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        Write(buffer.Span);
        return _waiting.WrittenCount < SendBytesMin ? ValueTask.CompletedTask : SendWaitingAsync();
    }

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public async ValueTask SendWaitingAsync()
    {
        await transfer.SendAsync(_waiting.WrittenMemory);
        _waiting.ResetWrittenCount();
    }

    /// <summary>Sends nothing, so that small files share a packet.</summary>
    public override void Flush()
    {
    }

    /// <inheritdoc cref="Flush"/>
    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();
}
