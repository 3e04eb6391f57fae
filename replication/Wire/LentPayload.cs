namespace Gateway.Replication.Wire;

/// <summary>The lender of a payload; notified once when its bytes are no longer needed.</summary>
public interface IPayloadLender
{
    /// <summary>
    /// The CRC-32C of each block of a slice, if the lender knows them: nodes in this process need not compute them again. What changes the
    /// bytes on their way is found when they are read.
    /// </summary>
    ReadOnlyMemory<uint> BlockCrcs => default;

    /// <summary>
    /// The bytes were handed to the operating system, the receiver is done with them, or the link closed.
    /// Any thread; must not block.
    /// </summary>
    void PayloadReleased();

    /// <summary>
    /// A receiver in this process has taken the bytes and may keep them: they are no longer on their way.
    /// <see cref="PayloadReleased"/> follows. Any thread; must not block.
    /// </summary>
    void PayloadTaken()
    {
    }
}

/// <summary>Owns bytes that several readers may use, each for as long as it needs them.</summary>
public interface IPayloadSource
{
    /// <summary>
    /// Lends a part of its bytes, which stay as they are until the reader releases them. Any thread; must not block.
    /// </summary>
    LentPayload Lend(ReadOnlyMemory<byte> bytes);
}

/// <summary>Borrowed bytes, which the holder of this value releases once. The default has none.</summary>
public readonly record struct LentPayload(ReadOnlyMemory<byte> Bytes, IPayloadLender? Lender)
{
    /// <summary>
    /// Reads of this slice will go to another node. A node in this process then drops its copy from the page cache, which all three share.
    /// </summary>
    public bool IsSpare { get; init; }

    public bool IsEmpty => Bytes.IsEmpty;

    public int Length => Bytes.Length;

    public void Release() => Lender?.PayloadReleased();
}
