namespace Gateway.Replication.Journal;

/// <summary>Encodes groups straight into one reusable buffer, and writes them to the segments.</summary>
internal sealed class GroupWriter
{
    /// <summary>A longer run of entries becomes several groups of one flush.</summary>
    private const int GroupBytesMax = 1 << 20;

    /// <summary>Beyond this, groups are written out ahead of the flush.</summary>
    private const int BufferedBytesMax = 4 << 20;

    /// <summary>A larger buffer, needed by one long entry, is not kept.</summary>
    private const int BufferKeptBytesMax = 8 << 20;

    private readonly SegmentSupply _supply;
    private readonly List<JournalSegment> _segments;
    private readonly EntryIndex _index;
    private readonly Func<bool> _isSound;
    private ActiveSegment _active;

    /// <summary>
    /// Closed groups as they are on disk, and the open one as it is encoded. It goes to the segment at <see cref="_bufferOffset"/>.
    /// </summary>
    private byte[] _buffer = GC.AllocateUninitializedArray<byte>(64 << 10);
    private int _bufferUsed;
    private long _bufferOffset;

    private GroupHeader _group;
    private int _groupStart;
    private bool _isGroupOpen;
    private long _unflushedBytes;

    /// <param name="isSound">Nothing is known to be damaged; otherwise no summary is written, and the next start finds it again.</param>
    /// <param name="appendable">The segment to go on with, or null to begin a new one behind the tail.</param>
    public GroupWriter(
        SegmentSupply supply, List<JournalSegment> segments, EntryIndex index, Func<bool> isSound,
        ActiveSegment? appendable, (ulong Sequence, long End) tail)
    {
        _supply = supply;
        _segments = segments;
        _index = index;
        _isSound = isSound;
        _active = appendable ?? NewActive();
        _bufferOffset = _active.End;
        if (appendable is null) WriteOpening(tail.Sequence, tail.End);
    }

    public JournalSegment Segment => _active.Segment;

    public long RoomBytes => _active.Segment.Bytes - _bufferOffset - BufferEnd(0);

    public bool IsBuffered(EntrySlot slot) =>
        slot.Segment == _active.Segment.Sequence && slot.Offset >= _bufferOffset;

    public void ReadBuffered(EntrySlot slot, Span<byte> bytes)
    {
        var at = (int)(slot.Offset - _bufferOffset);
        if (_isGroupOpen && at >= _groupStart)
        {
            at = _groupStart + (int)SealedSectors.DataOffsetOf(at - _groupStart);
            _buffer.AsSpan(at, bytes.Length).CopyTo(bytes);
            return;
        }

        var inSector = at % JournalFormat.SectorBytes;
        SealedSectors.Open(_buffer.AsSpan(at - inSector), inSector, bytes);
    }

    /// <summary>Encodes the entry into the open group, or a new one.</summary>
    public EntrySlot Place(JournalEntry entry, GroupKind kind)
    {
        var bytes = EntryHeader.Bytes + entry.Payload.Length;
        var joins = _isGroupOpen && _group.Kind == kind && kind == GroupKind.Entries && _group.Epoch == entry.Epoch
            && _bufferUsed - _groupStart + bytes <= GroupBytesMax
            && _bufferOffset + BufferEnd(bytes) <= _active.Segment.Bytes;
        if (!joins) OpenGroup(kind, entry.Index, entry.Epoch, bytes);

        Reserve(bytes);
        var at = _bufferUsed;
        var header = new EntryHeader(
            entry.Index, entry.Epoch, entry.Chain, entry.Type, entry.Payload.Length, entry.PayloadCrc32C);
        header.Write(_buffer.AsSpan(at));
        entry.Payload.Span.CopyTo(_buffer.AsSpan(at + EntryHeader.Bytes));
        _bufferUsed += bytes;
        _group = _group with { Count = _group.Count + 1, LastChain = entry.Chain };
        _active.Segment.LastIndex = Math.Max(_active.Segment.LastIndex, entry.Index);
        return EntrySlot.At(_active.Segment.Sequence, _group.PositionOf(at - _groupStart), entry.Chain, entry.Payload.Length);
    }

    /// <summary>A group without entries.</summary>
    public void WriteControl(GroupKind kind, ulong first)
    {
        OpenGroup(kind, first, _index.LastEpoch, 0);
        CloseGroup();
    }

    public void CloseGroup()
    {
        if (!_isGroupOpen) return;

        var groupBytes = _bufferUsed - _groupStart;
        var padded = (int)BufferEnd(0) - _groupStart;
        Reserve(padded - groupBytes);
        var group = _buffer.AsSpan(_groupStart, padded);
        _group = _group with { GroupBytes = groupBytes };
        _group.Write(group);
        SealedSectors.Seal(group, groupBytes, _active.Seal);
        if (_group.HasRoomForTrailer) group[..GroupHeader.Bytes].CopyTo(group[^GroupHeader.TrailerDistance..]);
        _active.Add(_group);
        _bufferUsed = _groupStart + padded;
        _unflushedBytes += padded;
        _isGroupOpen = false;
    }

    /// <summary>Makes all closed groups durable; the bytes written since the last call.</summary>
    public long Flush()
    {
        CloseGroup();
        if (_bufferUsed > 0 || _active.HasUnflushed)
        {
            WriteOut();
            _active.Sync();
        }

        if (_buffer.Length > BufferKeptBytesMax) _buffer = GC.AllocateUninitializedArray<byte>(64 << 10);
        var bytes = _unflushedBytes;
        _unflushedBytes = 0;
        return bytes;
    }

    /// <summary>Where the buffer ends once the open group, with some bytes more, is closed.</summary>
    private long BufferEnd(int more) => !_isGroupOpen
        ? _bufferUsed
        : _groupStart + JournalFormat.AlignUp(SealedSectors.OffsetOf(_bufferUsed - _groupStart + more));

    private void OpenGroup(GroupKind kind, ulong first, ulong epoch, int entryBytes)
    {
        CloseGroup();
        var needed = JournalFormat.AlignUp(SealedSectors.OffsetOf(GroupHeader.Bytes + entryBytes));
        if (RoomBytes < needed) NextSegment(needed);
        if (_bufferUsed >= BufferedBytesMax) WriteOut();

        var known = _index.TryGetPosition(first - 1, out var previousEpoch, out var previousChain);
        _groupStart = _bufferUsed;
        _group = new GroupHeader
        {
            Kind = kind,
            Sequence = _active.Segment.Sequence,
            First = first,
            Epoch = epoch,
            IsPreviousKnown = known,
            PreviousEpoch = previousEpoch,
            PreviousChain = previousChain,
            Offset = _bufferOffset + _bufferUsed,
            Ordinal = _active.Ordinal,
            DurableEnd = _active.DurableEnd,
            IsSealed = true,
        };
        Reserve(GroupHeader.Bytes);
        _bufferUsed += GroupHeader.Bytes;
        _isGroupOpen = true;
    }

    /// <summary>Writes the closed groups without flushing.</summary>
    private void WriteOut()
    {
        if (_bufferUsed > 0) _active.Segment.File.Write(_bufferOffset, _buffer.AsSpan(0, _bufferUsed));
        if (_active.AreIdentifiersDue) _active.WriteIdentifiers();
        _bufferOffset += _bufferUsed;
        _bufferUsed = 0;
    }

    /// <summary>
    /// The old segment is flushed before anything goes into the new one: a later segment proves that everything before
    /// it was durable.
    /// </summary>
    private void NextSegment(long needed)
    {
        WriteOut();
        _active.WriteIdentifiers();
        if (_supply.FlushesWhatIsLeft) _active.Sync();
        var (sequence, end) = (_active.Segment.Sequence, _active.Segment.End = _active.End);
        _active = NewActive();
        _bufferOffset = _active.End;
        WriteOpening(sequence, end);
        if (RoomBytes < needed)
            throw new ArgumentException($"{needed} bytes do not fit into a segment of {_active.Segment.Bytes}.", nameof(needed));
    }

    private ActiveSegment NewActive()
    {
        var segment = _supply.Take();
        _segments.Add(segment);
        return new ActiveSegment(segment);
    }

    private void WriteOpening(ulong tailSequence, long tailEnd)
    {
        OpenGroup(GroupKind.Open, _index.LastIndex + 1, _index.LastEpoch, 0);
        _group = _group with { TailSequence = tailSequence, TailEnd = tailEnd };
        WriteSummary();
        CloseGroup();
    }

    private void WriteSummary()
    {
        if (!_isSound()) return;

        var summary = LogSummary.Of(_index, _segments.SkipLast(1));
        if (GroupHeader.Bytes + summary.Bytes > JournalFormat.OpeningBytesMax(_active.Segment.Bytes)) return;

        Reserve(summary.Bytes);
        summary.Write(_buffer.AsSpan(_bufferUsed, summary.Bytes));
        _bufferUsed += summary.Bytes;
    }

    private void Reserve(int bytes)
    {
        var needed = _bufferUsed + bytes;
        if (needed <= _buffer.Length) return;

        var larger = GC.AllocateUninitializedArray<byte>((int)JournalFormat.AlignUp(Math.Max(needed, _buffer.Length * 2L)));
        _buffer.AsSpan(0, _bufferUsed).CopyTo(larger);
        _buffer = larger;
    }
}
