namespace Gateway.Replication.Rows;

/// <summary>
/// The keys of the store's own rows: a zero byte and one letter for each kind (file-system-rows.md). Only the store may change keys that
/// begin with zero; all others belong to its user. Numbers in keys are big-endian, so that they sort; numbers in values are little-endian.
/// </summary>
/// <remarks>The letters are on disk, so they never change. Add a new kind here and to the documentation; a test compares the two.</remarks>
internal static class StoreKeys
{
    private const byte Prefix = 0;

    /// <summary>A copy of the control plane. It sorts first, so it is in the first slice of a checkpoint.</summary>
    public static ReadOnlySpan<byte> Records => [Prefix, (byte)'a'];

    /// <summary>The last step back of the record clock.</summary>
    public static ReadOnlySpan<byte> ClockStep => [Prefix, (byte)'b'];

    /// <summary>The record clock (8), and the payload bytes of all transactions so far (8).</summary>
    public static ReadOnlySpan<byte> Clock => [Prefix, (byte)'c'];

    /// <summary>Followed by moment (4) and slice (16): a slice that only the history needs.</summary>
    public static ReadOnlySpan<byte> DeadSlice => [Prefix, (byte)'d'];

    /// <summary>The moment (4) up to which the marks of snapshots are known to be right.</summary>
    public static ReadOnlySpan<byte> RightMarks => [Prefix, (byte)'e'];

    /// <summary>How much history is kept.</summary>
    public static ReadOnlySpan<byte> HistoryFloor => [Prefix, (byte)'f'];

    /// <summary>Which part of the history does not give way to a shortage.</summary>
    public static ReadOnlySpan<byte> HistoryProtection => [Prefix, (byte)'g'];

    /// <summary>Followed by run (4) and part (2): a slice with old values of a full run.</summary>
    public static ReadOnlySpan<byte> SlicedRun => [Prefix, (byte)'h'];

    /// <summary>Followed by index (8): the manifest of the checkpoint at that index.</summary>
    public static ReadOnlySpan<byte> Checkpoint => [Prefix, (byte)'k'];

    /// <summary>The present moment.</summary>
    public static ReadOnlySpan<byte> PresentMoment => [Prefix, (byte)'m'];

    /// <summary>Followed by a name: a snapshot.</summary>
    public static ReadOnlySpan<byte> Snapshot => [Prefix, (byte)'n'];

    /// <summary>Followed by name length (1), node and slice (16): the node lacks a copy of the slice.</summary>
    public static ReadOnlySpan<byte> OwedSlice => [Prefix, (byte)'o'];

    /// <summary>Followed by slice (16) and part (1): part of a spilled slice.</summary>
    public static ReadOnlySpan<byte> SpilledSlice => [Prefix, (byte)'p'];

    /// <summary>How many scheduled snapshots are kept.</summary>
    public static ReadOnlySpan<byte> SnapshotSchedule => [Prefix, (byte)'q'];

    /// <summary>Changed to confirm reads by a majority.</summary>
    public static ReadOnlySpan<byte> ReadConfirmation => [Prefix, (byte)'r'];

    /// <summary>Followed by slice (16): length (4), CRC-32C (4) and, once only the history needs it, a moment (4).</summary>
    public static ReadOnlySpan<byte> LiveSlice => [Prefix, (byte)'s'];

    /// <summary>Followed by the inverted second (8): a moment of the history.</summary>
    public static ReadOnlySpan<byte> Moment => [Prefix, (byte)'t'];

    /// <summary>Followed by a node: how far scrub has come there.</summary>
    public static ReadOnlySpan<byte> ScrubRound => [Prefix, (byte)'u'];

    /// <summary>Exists while the history is shorter than its window, because space was low.</summary>
    public static ReadOnlySpan<byte> HistoryShortened => [Prefix, (byte)'w'];

    /// <summary>Followed by slice (16): the history has given it up, because space was short.</summary>
    public static ReadOnlySpan<byte> DroppedSlice => [Prefix, (byte)'x'];

    /// <summary>Followed by epoch (8) and number (4): the nodes of a tray.</summary>
    public static ReadOnlySpan<byte> Tray => [Prefix, (byte)'y'];

    public static bool Contains(ReadOnlySpan<byte> key) => key.Length > 0 && key[0] == Prefix;
}
