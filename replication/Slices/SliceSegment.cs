using Gateway.Replication.Disks;

namespace Gateway.Replication.Slices;

/// <summary>A record as the footer lists it. One of discards has no id and no length.</summary>
internal readonly record struct FooterEntry(long Offset, SliceId Id, int Length);

/// <summary>One segment file with its share of live bytes.</summary>
/// <remarks>
/// The commit thread changes it, under the store's lock where readers look. A reader holds a use of the file, so that
/// dropping the segment closes it only behind the last one. Until then the descriptor comes and goes with demand.
/// </remarks>
internal sealed class SliceSegment(uint sequence, CachedFile file, long bytes)
{
    private readonly List<FooterEntry> _records = [];
    private int _uses = 1;
    private long _heldBytes = bytes;

    public uint Sequence { get; } = sequence;

    public string Name => SliceFormat.SegmentName(Sequence);

    public CachedFile File { get; } = file;

    public long Bytes { get; } = bytes;

    /// <summary>Where the records end.</summary>
    public long End { get; set; }

    public long DurableEnd { get; set; }

    public bool IsSealed { get; set; }

    /// <summary>It is sealed and flushed. Its records are no longer in memory.</summary>
    public bool IsFinal { get; private set; }

    /// <summary><see cref="HeldBytes"/> is only an upper bound, because the file was not opened at the start.</summary>
    public bool IsUnmeasured { get; set; }

    /// <summary>What the disk gets back with the file: less than its length when space in it was released.</summary>
    public long HeldBytes
    {
        get => Volatile.Read(ref _heldBytes);
        set => Volatile.Write(ref _heldBytes, value);
    }

    /// <summary>Bytes of records of live and damaged slices.</summary>
    public long LiveBytes { get; set; }

    /// <summary>A live slice in it is damaged: it is not compacted before the repair.</summary>
    public int Damaged { get; set; }

    /// <summary>For the commit thread. Empty once the segment is final.</summary>
    public IReadOnlyList<FooterEntry> Records => _records;

    public long FooterBytes { get; private set; }

    /// <summary>It ends with the <see cref="SliceFormat.EndMark"/>, as those of older versions do not.</summary>
    public bool HasEndMark { get; set; }

    public void AddRecord(long offset, SliceId id, int length)
    {
        lock (_records) _records.Add(new FooterEntry(offset, id, length));
        FooterBytes += SliceFormat.FooterEntryBytes;
    }

    /// <summary>Any thread. Null once the segment is final.</summary>
    public FooterEntry[]? CopyRecords()
    {
        lock (_records) return IsFinal ? null : [.. _records];
    }

    public void MakeFinal()
    {
        lock (_records)
        {
            IsSealed = IsFinal = true;
            _records.Clear();
            _records.TrimExcess();
        }
    }

    /// <summary>The same file without what is known of it, for another <see cref="SliceScan"/>.</summary>
    public SliceSegment AsUnread() => new(Sequence, File, Bytes);

    /// <summary>Where the next record goes. Never into a block that was flushed: a torn write would harm what is acknowledged.</summary>
    public long NextOffset(bool isPacked) =>
        isPacked ? SliceRecord.PackedOffsetBehind(End > DurableEnd ? End : SliceFormat.AlignUp(End)) : SliceFormat.AlignUp(End);

    /// <summary>Space for one more record, its footer entry, and what ends a segment.</summary>
    public bool HasSpaceFor(long recordBytes) => HasSpaceForEnd(recordBytes, Records.Count + 1);

    /// <summary>Space for the end mark, the footer and the trailer.</summary>
    public bool HasSpaceForEnd() => HasSpaceForEnd(0, Records.Count);

    private bool HasSpaceForEnd(long recordBytes, long records) =>
        SliceFormat.AlignUp(End) + recordBytes + SliceRecord.HeaderBytes + SliceFormat.AlignUp(records * SliceFormat.FooterEntryBytes)
            + SliceFormat.BlockBytes <= Bytes;

    /// <summary>Any thread.</summary>
    public void AddHeldBytes(long count) => Interlocked.Add(ref _heldBytes, count);

    /// <summary>The file of a segment, which is opened on demand.</summary>
    public static CachedFile FileOf(IDisk disk, uint sequence, FileCache files) =>
        new(files, () => disk.Open(SliceFormat.SegmentName(sequence)));

    public bool TryUse()
    {
        for (var uses = Volatile.Read(ref _uses); uses > 0; uses = Volatile.Read(ref _uses))
        {
            if (Interlocked.CompareExchange(ref _uses, uses + 1, uses) == uses) return true;
        }

        return false;
    }

    public void EndUse()
    {
        if (Interlocked.Decrement(ref _uses) == 0) File.Dispose();
    }
}
