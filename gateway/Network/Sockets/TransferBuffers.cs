namespace Gateway.Network.Sockets;

/// <summary>
/// Pooled contiguous buffers for the requests and replies of all protocols. They have a few sizes, which are slightly larger than
/// the powers of two that clients use.
/// </summary>
/// <remarks>
/// ArrayPool would round a WRITE of 1 MiB with its header up to 2 MiB. The arrays are pinned permanently, so that socket operations
/// need no handle. The buffer that was returned last is rented first, as it may still be in the processor's cache. Any thread.
/// </remarks>
internal sealed class TransferBuffers
{
    /// <summary>How many bytes are kept for reuse. Further buffers are left to the garbage collector.</summary>
    public const long RetainedBytesMax = 40 << 20;

    /// <summary>The largest size: 8 MiB of data, and the rest of its message.</summary>
    public const int BytesMax = (8 << 20) + (68 << 10);

    private const int SlackBytes = 4 << 10;

    private static readonly int[] Sizes =
    [
        4 << 10, (16 << 10) + SlackBytes, (64 << 10) + SlackBytes, (256 << 10) + SlackBytes, (1 << 20) + (64 << 10),
        (4 << 20) + (64 << 10), BytesMax,
    ];

    private readonly Lock _gate = new();
    private readonly Stack<byte[]>[] _free = [.. Sizes.Select(_ => new Stack<byte[]>())];
    private long _retainedBytes;

    public static TransferBuffers Shared { get; } = new();

    /// <param name="bytes">At most <see cref="BytesMax"/>.</param>
    public byte[] Rent(int bytes)
    {
        var rank = Rank(bytes);
        lock (_gate)
        {
            if (_free[rank].TryPop(out var buffer))
            {
                _retainedBytes -= buffer.Length;
                return buffer;
            }
        }

        return GC.AllocateUninitializedArray<byte>(Sizes[rank], pinned: true);
    }

    public void Return(byte[] buffer)
    {
        lock (_gate)
        {
            if (_retainedBytes + buffer.Length > RetainedBytesMax) return;

            _retainedBytes += buffer.Length;
            _free[Rank(buffer.Length)].Push(buffer);
        }
    }

    private static int Rank(int bytes)
    {
        for (var rank = 0; rank < Sizes.Length; rank++)
        {
            if (bytes <= Sizes[rank]) return rank;
        }

        throw new ArgumentOutOfRangeException(nameof(bytes), bytes, "Longer than any message.");
    }
}
