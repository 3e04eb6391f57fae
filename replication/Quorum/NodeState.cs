using Gateway.Replication.Journal;

namespace Gateway.Replication.Quorum;

/// <summary>What a node stores about a volume besides its log: the superblock (quorum-protocol.md §2.2).</summary>
public sealed record NodeState
{
    public required Guid VolumeId { get; init; }

    /// <summary>How often this copy was damaged or emptied. Acknowledgements with an older nonce do not count.</summary>
    public required ulong Nonce { get; init; }

    /// <summary>The node refuses owners of lower epochs. Never decreases (I1).</summary>
    public required ulong PromisedEpoch { get; init; }

    /// <summary>The owner to whom <see cref="PromisedEpoch"/> was promised; 0 if it was promised to none.</summary>
    public required ulong PromisedOwner { get; init; }

    public required ulong ConfigGeneration { get; init; }

    /// <summary>
    /// Why the copy may lack entries that it once had. A node in limbo promises epochs, but never testifies that an entry did not exist.
    /// </summary>
    public required LimboReason Limbo { get; init; }

    /// <summary>The highest epoch whose owner gave up its lease in good order.</summary>
    public required ulong ReleasedEpoch { get; init; }

    /// <summary>The copy has left the volume and is being deleted. It no longer accepts requests.</summary>
    public bool Retired { get; init; }

    /// <summary>The base of the log when the superblock was last written. A log that ends before it has lost files.</summary>
    public required LogBase Base { get; init; }
}

/// <summary>Why a node cannot testify that an entry never existed.</summary>
public enum LimboReason : byte
{
    None = 0,

    /// <summary>Recovery found damage that is not a torn end.</summary>
    DamagedLog = 1,

    /// <summary>An entry failed its checksum while it was read.</summary>
    RottenEntry = 2,

    /// <summary>The copy is empty because the one that it replaces was lost.</summary>
    Emptied = 3,

    /// <summary>A flush failed in the previous process.</summary>
    SuspectDisk = 4,

    /// <summary>The log ends before the base that the superblock names, or a new base has replaced entries.</summary>
    LogReplaced = 5,
}

/// <summary>Stores the superblock. Synchronous and atomic; the state is durable when the call returns.</summary>
/// <remarks>Two implementations: two alternating copies with checksums on the node's disk, and the simulator's.</remarks>
public interface INodeStateStore
{
    /// <summary>
    /// A random number, drawn when the directory of this copy was first used, and lost with the directory. A directory whose superblock is
    /// unreadable counts as lost.
    /// </summary>
    ulong Incarnation { get; }

    /// <summary>The state that was saved last; null when this copy was never admitted to the volume.</summary>
    NodeState? Load();

    /// <exception cref="Disks.DiskException">The disk failed; the process must end.</exception>
    void Save(NodeState state);
}
