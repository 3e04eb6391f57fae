using Gateway.Replication.Journal;
using Gateway.Replication.Quorum;
using Gateway.Replication.Slices;

namespace Gateway.Replication.Salvage;

/// <summary>
/// A node's copy of a volume, read without an owner and without a promise (quorum-protocol.md §8.6). Only <see cref="FenceAsync"/> changes
/// it. One call at a time; each throws an <see cref="IOException"/> if the node or its disk fails.
/// </summary>
/// <remarks>Two implementations: the directory of a stopped node, and a link to a running one.</remarks>
public interface ISurveyedCopy : IAsyncDisposable
{
    CopyHead Head { get; }

    /// <summary>Consecutive entries from an index on, committed or not. Empty if that entry is damaged.</summary>
    Task<ReadOnlyMemory<JournalEntry>> ReadEntriesAsync(ulong from, CancellationToken cancellation);

    /// <summary>Null if the slice is absent or damaged.</summary>
    Task<byte[]?> ReadSliceAsync(SliceRef slice, CancellationToken cancellation);

    /// <summary>Returns a test of whether the node has a slice, without reading it; null if it has no slices at all.</summary>
    Task<Predicate<SliceId>?> ListSlicesAsync(CancellationToken cancellation);

    /// <summary>Makes the copy refuse every epoch and generation below those of the record, durably.</summary>
    Task FenceAsync(VolumeRecord record, CancellationToken cancellation);
}

/// <summary>The superblock of a copy, and the ends of its journal.</summary>
public sealed record CopyHead
{
    public required string Node { get; init; }

    public required Guid Volume { get; init; }

    public required ulong Incarnation { get; init; }

    /// <summary>The highest epoch that it has promised.</summary>
    public required ulong Epoch { get; init; }

    public required ulong Generation { get; init; }

    /// <summary>It is in limbo, or will be when its node starts.</summary>
    public required bool IsIncomplete { get; init; }

    /// <summary>The index before its first entry.</summary>
    public required ulong BaseIndex { get; init; }

    public required EntryId Last { get; init; }

    /// <summary>It has another history than an owner had, and its node does not open it (quorum-protocol.md §9.6).</summary>
    public bool HasDiverged { get; init; }

    /// <summary>An owner is renewing its lease there.</summary>
    public bool HasOwner { get; init; }

    /// <summary>Its directory was written under another name than <see cref="Node"/>, so that node cannot open it yet.</summary>
    public bool HasOtherName { get; init; }
}
