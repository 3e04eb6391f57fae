namespace Gateway.Replication.Store;

/// <summary>
/// Memory for the payloads of entries. They outlive several collections, each of which would move them while all threads wait. So long ones
/// are cut from chunks that the collector leaves in place. One thread only.
/// </summary>
/// <remarks>A chunk is freed with its last payload. Entries are forgotten in order, so at most two chunks are partly used.</remarks>
internal sealed class PayloadArena
{
    public const int ChunkBytes = 1 << 20;

    /// <summary>Shorter ones are cheap to move, and a volume that has no others needs no chunk.</summary>
    public const int PayloadBytesMin = 8 << 10;

    /// <summary>From here on, an array is in the heap of large objects by itself.</summary>
    public const int LargeBytes = 85_000;

    private ArraySegment<byte> _rest;

    /// <summary>The bytes are not cleared.</summary>
    public ArraySegment<byte> Take(int length)
    {
        if (length is < PayloadBytesMin or >= LargeBytes) return GC.AllocateUninitializedArray<byte>(length);
        if (length > _rest.Count) _rest = GC.AllocateUninitializedArray<byte>(ChunkBytes);

        var payload = _rest[..length];
        _rest = _rest[length..];
        return payload;
    }
}
