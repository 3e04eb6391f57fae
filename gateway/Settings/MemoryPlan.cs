using Gateway.Network.Sockets;

namespace Gateway.Settings;

/// <summary>
/// How a gateway divides its memory. Every use has a limit that fits into <see cref="LeastBytes"/>. Of any memory beyond that, three
/// quarters cache reads, and a quarter lets more clients transfer at the same time.
/// </summary>
/// <param name="Bytes">The memory of the process, without mapped files.</param>
internal readonly record struct MemoryPlan(long Bytes)
{
    public const long LeastBytes = 600L << 20;

    private const long CachedBytesMin = 64 << 20;

    /// <summary>An eighth of the machine's or container's memory.</summary>
    public static MemoryPlan Default { get; } = new(Math.Max(LeastBytes, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 8));

    private long MoreBytes => Bytes - LeastBytes;

    public TransferMemory ForTransfers() =>
        new(TransferMemory.RequestBytesMin + MoreBytes / 8, TransferMemory.ReplyBytesMin + MoreBytes / 8);

    /// <summary>Memory of one volume for slices that were read.</summary>
    /// <param name="volumes">How many volumes the gateway has.</param>
    public long CachedBytes(int volumes) => CachedBytesMin + MoreBytes * 3 / 4 / Math.Max(1, volumes);

    public static bool TryParse(string text, out MemoryPlan plan)
    {
        plan = SizeText.TryParse(text, out var bytes) ? new MemoryPlan(bytes) : default;
        return plan.Bytes >= LeastBytes;
    }
}
