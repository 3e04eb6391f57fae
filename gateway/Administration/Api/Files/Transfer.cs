using System.Buffers;
using Microsoft.AspNetCore.Http;

namespace Gateway.Administration.Api.Files;

/// <summary>
/// An upload or download. A client that stalls is disconnected. Kestrel alone would take long, as it uses the mean
/// rate since the beginning.
/// </summary>
internal sealed class Transfer(HttpContext http) : IDisposable
{
    private const int BufferBytes = 256 << 10;

    private static readonly TimeSpan StallMax = TimeSpan.FromSeconds(60);

    private byte[]? _buffer;

    /// <summary>What <see cref="SendAsync(int)"/> sends.</summary>
    public Memory<byte> Buffer => _buffer ??= ArrayPool<byte>.Shared.Rent(BufferBytes);

    /// <summary>Fills the destination, and returns the number of bytes received: fewer only at the end of the request.</summary>
    public async ValueTask<int> ReceiveAsync(Memory<byte> destination)
    {
        var filled = 0;
        while (filled < destination.Length)
        {
            using var watch = Watch();
            var part = destination.Slice(filled, Math.Min(BufferBytes, destination.Length - filled));
            var count = await http.Request.Body.ReadAtLeastAsync(part, part.Length, throwOnEndOfStream: false, http.RequestAborted);
            filled += count;
            if (count < part.Length) break;
        }

        return filled;
    }

    public ValueTask SendAsync(int count) => SendAsync(Buffer[..count]);

    public async ValueTask SendAsync(ReadOnlyMemory<byte> bytes)
    {
        using var watch = Watch();
        await http.Response.Body.WriteAsync(bytes, http.RequestAborted);
    }

    public void Dispose()
    {
        if (_buffer is not null) ArrayPool<byte>.Shared.Return(_buffer);
    }

    private CancellationTokenSource Watch()
    {
        var watch = new CancellationTokenSource(StallMax);
        watch.Token.Register(http.Abort);
        return watch;
    }
}
