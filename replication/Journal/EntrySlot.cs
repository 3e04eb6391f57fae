namespace Gateway.Replication.Journal;

/// <summary>Where an entry lies: the segment's sequence, the offset of its header, its payload's length.</summary>
internal readonly record struct EntrySlot
{
    private const int DamagedBytes = -1;
    private const int DamagedChainKnownBytes = -2;

    private EntrySlot(uint segment, uint offset, ulong chain, int bytes)
    {
        Segment = segment;
        Offset = offset;
        Chain = chain;
        PayloadBytes = bytes;
    }

    public uint Segment { get; }

    public uint Offset { get; }

    public ulong Chain { get; }

    public int PayloadBytes { get; }

    /// <summary>False for an entry that has not been looked up yet.</summary>
    public bool IsFound => Segment != 0 || PayloadBytes < 0;

    public bool IsDamaged => PayloadBytes < 0;

    public bool IsChainKnown => PayloadBytes != DamagedBytes;

    public static EntrySlot At(ulong segment, long offset, ulong chain, int payloadBytes) =>
        new(checked((uint)segment), checked((uint)offset), chain, payloadBytes);

    public static EntrySlot Damaged { get; } = new(0, 0, 0, DamagedBytes);

    public static EntrySlot DamagedWithChain(ulong chain) => new(0, 0, chain, DamagedChainKnownBytes);
}
