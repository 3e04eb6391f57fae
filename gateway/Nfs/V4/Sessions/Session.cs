using Gateway.Protocol.Nfs4;

namespace Gateway.Nfs.V4.Sessions;

/// <summary>One session of a client (RFC 8881 §2.10). Any thread.</summary>
/// <param name="id">Its upper half is the id of the client.</param>
/// <param name="isRestored">It is from an earlier owner of the client's volume, so the numbers of its slots are unknown.</param>
internal sealed class Session(Client client, UInt128 id, Nfs4Channel fore, bool isRestored)
{
    /// <summary>The results that a slot keeps, in memory or in its row.</summary>
    public const int CachedBytesMax = 2048;

    private readonly Slot?[] _slots = new Slot?[fore.Slots];

    /// <summary>What a client may ask for at most.</summary>
    public static Nfs4Channel Limits { get; } = new(
        Nfs4Protocol.TransferBytesMax + (16 << 10), Nfs4Protocol.TransferBytesMax + (16 << 10), CachedBytesMax, OperationsMax: 64,
        Slots: 64);

    public Client Client => client;

    public UInt128 Id => id;

    public Nfs4Channel Fore => fore;

    public required BackChannel Back { get; init; }

    public static ulong ClientOf(UInt128 session) => (ulong)(session >> 64);

    /// <summary>Null if it has no such slot.</summary>
    public Slot? FindSlot(uint number) => number >= _slots.Length ? null
        : _slots[number] ?? Interlocked.CompareExchange(ref _slots[number], new Slot(isRestored), null) ?? _slots[number];
}
