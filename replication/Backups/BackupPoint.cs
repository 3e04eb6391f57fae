using System.Text.Json.Serialization;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.Replication.Backups;

/// <summary>One state of a volume in a backup (backup-format.md). It is stored as JSON in one frame.</summary>
public sealed record BackupPoint
{
    /// <summary>Only for a point that leaves content out. A reader of format 1 would take its catalog for damaged.</summary>
    internal const int FormatNow = 2;

    public required int Format { get; init; }

    /// <summary>The name of the volume.</summary>
    public required string Volume { get; init; }

    /// <summary>The secret of the cluster, which opens the copy of its records.</summary>
    public required byte[] Secret { get; init; }

    /// <summary>The point before it in its chain; null for the first.</summary>
    public ObjectId? Previous { get; init; }

    /// <summary>Only in the first point of a chain: the manifest of its checkpoint.</summary>
    public byte[]? Base { get; init; }

    /// <summary>The rows are those after this entry.</summary>
    public required AppliedPosition Position { get; init; }

    public required RowSum Rows { get; init; }

    /// <summary>When the volume had this state.</summary>
    public required DateTimeOffset Time { get; init; }

    public required PointContent Content { get; init; }

    /// <summary>The entries after the previous point, or after the base.</summary>
    public required IReadOnlyList<FramePlace> Journal { get; init; }

    /// <summary>What it adds to the catalog of its chain.</summary>
    public required IReadOnlyList<FramePlace> Catalog { get; init; }

    /// <summary>The packs that were written for it.</summary>
    public required IReadOnlyList<ObjectSize> Packs { get; init; }

    /// <summary>Its chain, which ends with it.</summary>
    public required BackupChain Chain { get; init; }

    /// <summary>The earlier chains that have not expired, the oldest first.</summary>
    public required IReadOnlyList<BackupChain> Kept { get; init; }

    public required DateTimeOffset WrittenAt { get; init; }

    /// <summary>Seconds since the first point. Expiry goes by this, because it follows no jump of a clock.</summary>
    public required long Age { get; init; }

    public required UpkeepTimes Upkeep { get; init; }

    /// <summary>By which <see cref="Kept"/> was chosen. Null in the points of a writer that did not store it.</summary>
    public RetentionPolicy? Retention { get; init; }

    internal ObjectId Id => Chain.Last;

    /// <summary>
    /// An intruder has the key. So a chain must lead back to its beginning, no place may be outside of a pack, and no number may make a
    /// reader or the next writer overflow.
    /// </summary>
    internal bool IsPossible =>
        (Previous is { } previous ? previous < Id && previous >= Chain.First && Base is null : Chain.First == Id && IsPossibleBase(Base))
        && Kept.Append(Chain).All(chain => chain is { IsPossible: true }) && HasPossibleNumbers;

    private bool HasPossibleNumbers =>
        Journal.Concat(Catalog).All(place => place.IsPossible) && Packs.All(pack => pack.Bytes is > 0 and <= Pack.BytesMax)
        && AreAmounts(Age, Content.MissingBaseBytes, Content.MissingBytes, Content.LaterBytes, Content.LostBytes)
        && AreTimes(Time, WrittenAt, Upkeep.Checked, Upkeep.Rebuilt, Upkeep.LockedUntil) && Retention is not { IsPossible: false };

    /// <summary>Only the id, because the members include the secret.</summary>
    public override string ToString() => Id.ToString();

    internal static bool AreAmounts(params long?[] amounts) => amounts.All(amount => amount is null or >= 0 and <= 1L << 60);

    internal static bool AreTimes(params DateTimeOffset?[] times) => times.All(time => time?.UtcDateTime.Year is null or > 1 and < 9999);

    // A reader allocates a slice before it asks for it. A manifest that cannot be read breaks only the chain, not the point.
    private static bool IsPossibleBase(byte[]? manifest) =>
        manifest is not null
        && Checkpoint.Read(manifest)?.AllSlices.All(slice => slice.Length is > 0 and <= SliceLimits.BytesMax) is not false;
}

/// <summary>What a point lacks. All sizes are those of slices.</summary>
public readonly record struct PointContent
{
    /// <summary>Of the checkpoint. Without them, not even the names can be read.</summary>
    public long MissingBaseBytes { get; init; }

    /// <summary>Needed by the present or by a snapshot, and not sent yet.</summary>
    public long MissingBytes { get; init; }

    /// <summary>Needed only by the history, or waiting to be packed again.</summary>
    public long LaterBytes { get; init; }

    /// <summary>The volume itself had no intact copy.</summary>
    public long LostBytes { get; init; }

    /// <summary>The history is complete from the moment with this number on.</summary>
    public uint HistoryFrom { get; init; }

    /// <summary>The catalog may list slices that were left out on purpose. They count in none of the sizes.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool LeavesOut { get; init; }

    /// <summary>It has all that the volume had of the present and of the snapshots, except what is left out.</summary>
    public bool IsWhole() => MissingBaseBytes + MissingBytes == 0;

    /// <summary>A reader can use it. One that accepts a partial state needs only the names.</summary>
    public bool Suffices(bool mayBePartial) => mayBePartial ? MissingBaseBytes == 0 : IsWhole();

    public long UnsentBytes() => MissingBaseBytes + MissingBytes + LaterBytes;
}

/// <summary>A checkpoint and the points after it. Chains share packs, but none needs another.</summary>
public sealed record BackupChain
{
    public required ObjectId First { get; init; }

    public required ObjectId Last { get; init; }

    public required int Points { get; init; }

    /// <summary>The time of its first point.</summary>
    public required DateTimeOffset Began { get; init; }

    /// <summary>The time of its first whole point; null if it has none.</summary>
    public DateTimeOffset? WholeFrom { get; init; }

    /// <summary>The time of its last whole point.</summary>
    public DateTimeOffset? WholeTo { get; init; }

    /// <summary>Twelve times the year plus the month, if it has the first whole point of that month; otherwise 0.</summary>
    public int Month { get; init; }

    public long JournalBytes { get; init; }

    /// <summary>The age at the first point that has added, removed or moved a slice.</summary>
    public long? ChangedAge { get; init; }

    /// <summary>The age at which a later chain became whole.</summary>
    public long? ReplacedAge { get; init; }

    /// <summary>Once it has ended: lists its objects. Null if they are unknown, so that all up to its last point must stay.</summary>
    public IReadOnlyList<FramePlace>? Summary { get; init; }

    internal bool IsPossible =>
        Points is > 0 and <= 1 << 30 && BackupPoint.AreAmounts(JournalBytes, ChangedAge, ReplacedAge)
        && BackupPoint.AreTimes(Began, WholeFrom, WholeTo) && (Summary ?? []).All(place => place.IsPossible);

    public bool Contains(ObjectId point) => point >= First && point <= Last;
}

/// <summary>When work at the target was last completed; null for never.</summary>
public readonly record struct UpkeepTimes
{
    /// <summary>Unneeded objects were deleted, and the others checked.</summary>
    public DateTimeOffset? Checked { get; init; }

    /// <summary>The rows were rebuilt from the target alone.</summary>
    public DateTimeOffset? Rebuilt { get; init; }

    /// <summary>All kept objects are locked until then.</summary>
    public DateTimeOffset? LockedUntil { get; init; }
}
