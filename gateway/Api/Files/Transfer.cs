using System.Buffers;
using Microsoft.AspNetCore.Http;

namespace Gateway.Api.Files;

/// <summary>
/// One buffer for content on its way to or from a client. A client that stops is cut off. Kestrel alone would not do that soon: it judges
/// by the mean rate since the beginning.
/// </summary>
internal sealed class Transfer(HttpContext http) : IDisposable
{
    private const int BufferBytes = 256 << 10;

    private static readonly TimeSpan StallMax = TimeSpan.FromSeconds(60);

    private readonly byte[] _buffer = ArrayPool<byte>.Shared.Rent(BufferBytes);

    public Memory<byte> Buffer => _buffer;

    /// <summary>Fills the buffer. Empty at the end of the request.</summary>
    public async ValueTask<ReadOnlyMemory<byte>> ReceiveAsync()
    {
        using var watch = Watch();
        return Buffer[..await http.Request.Body.ReadAtLeastAsync(Buffer, Buffer.Length, throwOnEndOfStream: false, http.RequestAborted)];
    }

    public async ValueTask SendAsync(int count)
    {
        using var watch = Watch();
        await http.Response.Body.WriteAsync(Buffer[..count], http.RequestAborted);
    }

    public void Dispose() => ArrayPool<byte>.Shared.Return(_buffer);

    private CancellationTokenSource Watch()
    {
        var watch = new CancellationTokenSource(StallMax);
        watch.Token.Register(http.Abort);
        return watch;
    }
}
