using System.Buffers;

namespace Gateway.Replication.Slices;

/// <summary>Checks the slices in the order in which they lie on the disk, some with each call. Any thread.</summary>
/// <remarks>
/// A round covers the segments that exist when it begins, so it ends however fast clients write. A slice that compaction moves out of them
/// is checked by that move.
/// </remarks>
internal sealed class SliceScrub(SliceCatalog catalog, SliceReader reader)
{
    // A segment takes many calls, and its footer is two seeks away.
    private volatile Footer? _footer;

    /// <inheritdoc cref="SliceStore.Scrub"/>
    public SliceId Run(SliceId from, long bytesMax, int damagedMax, List<SliceId> damaged, out long bytesRead)
    {
        bytesRead = 0;
        using var window = new MediumWindow();
        var at = Position.Read(from) ?? new Position(catalog.LastSequence, 0, 0);
        for (; catalog.TryUseFirst(at.Segment, at.LastSegment) is { } segment; at = at with { Segment = at.Segment + 1, Offset = 0 })
        {
            var records = ReadRecords(segment);
            segment.EndUse();
            if (segment.Sequence != at.Segment) at = at with { Segment = segment.Sequence, Offset = 0 };
            if (records is null) return at.ToId();

            foreach (var record in records)
            {
                if (record.Offset < at.Offset || !IsCurrent(segment, record)) continue;

                at = at with { Offset = record.Offset };
                if (bytesRead >= bytesMax || damaged.Count >= damagedMax || !TryCheck(record.Id, window, damaged)) return at.ToId();
                bytesRead += SliceRecord.BytesOf(record.Length);
            }
        }

        _footer = null;
        return default;
    }

    private bool IsCurrent(SliceSegment segment, FooterEntry record) =>
        catalog.Find(record.Id) is { State: SliceState.Live or SliceState.Damaged } place
        && (place.Segment, place.Offset) == (segment.Sequence, record.Offset);

    private bool TryCheck(SliceId id, MediumWindow window, List<SliceId> damaged)
    {
        var buffer = ArrayPool<byte>.Shared.Rent(SliceLimits.BytesMax);
        var outcome = reader.Verify(id, out _, out _, buffer, window).Outcome;
        ArrayPool<byte>.Shared.Return(buffer);
        if (outcome == SliceOutcome.Damaged) damaged.Add(id);
        return outcome != SliceOutcome.Failed;
    }

    private IReadOnlyList<FooterEntry>? ReadRecords(SliceSegment segment)
    {
        if (_footer is { } known && known.Segment == segment.Sequence) return known.Records;

        var isFinal = segment.IsFinal;
        var records = reader.ReadRecords(segment);
        if (isFinal && records is not null) _footer = new Footer(segment.Sequence, records);
        return records;
    }

    private sealed record Footer(uint Segment, IReadOnlyList<FooterEntry> Records);

    /// <summary>It travels as an id, because earlier versions went by ids. Any real id begins a new round.</summary>
    private readonly record struct Position(uint LastSegment, uint Segment, long Offset)
    {
        private const ulong Mark = uint.MaxValue - 1;

        public static Position? Read(SliceId id) =>
            id.Epoch >> 32 == Mark ? unchecked(new Position((uint)id.Epoch, (uint)(id.Sequence >> 32), (uint)id.Sequence)) : null;

        public SliceId ToId() => new(Mark << 32 | LastSegment, (ulong)Segment << 32 | (uint)Offset);
    }
}
