namespace Gateway.Replication.Slices;

/// <summary>An estimate of what the indexes of slices take, so that caches can leave room for them. Any thread.</summary>
public sealed class IndexMemory
{
    private long _bytes;

    /// <summary>Of all nodes in this process.</summary>
    public static IndexMemory Shared { get; } = new();

    public long Bytes => Volatile.Read(ref _bytes);

    internal void Add(long bytes) => Interlocked.Add(ref _bytes, bytes);
}
