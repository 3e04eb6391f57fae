using Gateway.Replication.Slices;

namespace Gateway.Replication.Trays;

/// <summary>What one node stores of a tray: a copy of each slice, or the same piece of each.</summary>
/// <param name="Number">
/// 0 for the copies with which a tray begins. Any other number is used once in a tray, so a shard that was dropped never comes back.
/// </param>
/// <param name="DataColumns">k; 1 for a copy.</param>
/// <param name="Column">Below k for a data piece, from k on for parity; 0 for a copy.</param>
public readonly record struct Shard(string Node, uint Number, int DataColumns, int Column)
{
    public const uint NumberMax = (1u << (64 - Shift)) - 1;

    private const int Shift = 41;

    public static Shard FirstCopy(string node) => new(node, 0, 1, 0);

    /// <summary>Takes the id apart under which a node stores something.</summary>
    public static (SliceId Slice, uint Number) Split(SliceId stored) =>
        (stored with { Sequence = stored.Sequence & (1UL << Shift) - 1 }, (uint)(stored.Sequence >> Shift));

    /// <summary>The id under which the node stores its part of a slice. The ids of a shard are as dense as those of its tray.</summary>
    public SliceId Stored(SliceId slice) => slice with { Sequence = slice.Sequence | (ulong)Number << Shift };

    /// <summary>Id, length and checksum of the node's part of a slice.</summary>
    public SliceRef Stored(SliceRef slice) => DataColumns == 1
        ? slice with { Id = Stored(slice.Id) }
        : new SliceRef(
            Stored(slice.Id), Pieces.DataBytes(slice, DataColumns) + Pieces.TrailerBytes, Pieces.ChecksumOf(slice, DataColumns, Column));
}
