namespace Gateway.Cluster.Backups;

/// <summary>Cancels a transfer that makes no progress. A limit on its whole time would fail on a slow link.</summary>
internal sealed class S3Watchdog : IDisposable
{
    /// <summary>After the last write, a socket may still hold 4 MiB, which take 42 s at 100 KB/s.</summary>
    public static readonly TimeSpan SilenceMax = TimeSpan.FromMinutes(2);

    private const int PieceBytes = 64 << 10;

    private readonly CancellationTokenSource _silence;
    private readonly CancellationTokenSource _either;

    public S3Watchdog(TimeProvider time, CancellationToken cancellation)
    {
        _silence = new CancellationTokenSource(SilenceMax, time);
        _either = CancellationTokenSource.CreateLinkedTokenSource(_silence.Token, cancellation);
        Token = _either.Token;
    }

    public CancellationToken Token { get; }

    /// <summary>Copies until the source ends, or up to a length.</summary>
    public async Task CopyAsync(Stream from, Stream to, long bytesMax)
    {
        var piece = new byte[Math.Min(PieceBytes, bytesMax)];
        while (bytesMax > 0 && await from.ReadAsync(piece.AsMemory(0, (int)Math.Min(piece.Length, bytesMax)), Token) is > 0 and var read)
        {
            await to.WriteAsync(piece.AsMemory(0, read), Token);
            bytesMax -= read;
            _silence.CancelAfter(SilenceMax);
        }
    }

    /// <summary>Reads until the source ends, or up to a length.</summary>
    /// <param name="announcedBytes">What the source says it has; 0 or less if it does not say.</param>
    public async Task<byte[]> ReadAsync(Stream from, long announcedBytes, int bytesMax)
    {
        using var content = new MemoryStream((int)Math.Clamp(announcedBytes, 0, bytesMax));
        await CopyAsync(from, content, announcedBytes > 0 ? Math.Min(announcedBytes + 1, bytesMax) : bytesMax);
        return content.Length == content.Capacity ? content.GetBuffer() : content.ToArray();
    }

    public void Dispose()
    {
        _either.Dispose();
        _silence.Dispose();
    }
}
