namespace Gateway.Replication.Journal;

/// <summary>Reads one segment from the medium and applies the recovery table of journal-format.md to its groups.</summary>
/// <remarks>
/// A group with bad data is <em>torn</em>, and does not count, if it cannot have been acknowledged. For this, no later group may say
/// that it was flushed. Also, some of its sectors must still be as they were before the group was written
/// (<see cref="UnwrittenSectors"/>). Any other group with bad data is <em>damaged</em>.
/// </remarks>
internal ref struct SegmentScan
{
    private readonly ulong _sequence;
    private readonly UnwrittenSectors _unwritten;
    private readonly ReadOnlySpan<byte> _segment;
    private readonly long? _acceptedEnd;
    private readonly long _dataOffset;
    private readonly List<GroupHeader?> _identifiers = [];
    private readonly List<GroupHeader> _headers = [];
    private int _ordinal;

    /// <param name="unwritten">Recognizes what was never written.</param>
    /// <param name="segment">The whole file.</param>
    /// <param name="acceptedEnd">Where the history ends in this segment, if a later segment says so.</param>
    public SegmentScan(ulong sequence, UnwrittenSectors unwritten, ReadOnlySpan<byte> segment, long? acceptedEnd)
    {
        _sequence = sequence;
        _unwritten = unwritten;
        _segment = segment;
        _acceptedEnd = acceptedEnd;
        _dataOffset = JournalFormat.DataOffset(segment.Length);
    }

    public List<ScannedGroup> Groups { get; } = [];

    /// <summary>The groups that count, and whose identifier was not written yet.</summary>
    public List<GroupHeader> Unlisted { get; } = [];

    /// <summary>The offset after the last group that counts.</summary>
    public long End { get; private set; }

    public readonly int Ordinals => _ordinal;

    /// <summary>The number of groups with damaged entries.</summary>
    public int DamagedGroups { get; private set; }

    /// <summary>True when something may have been acknowledged of which not even the identifier is left.</summary>
    public bool IsDamaged { get; private set; }

    /// <summary>
    /// True when an identifier is unreadable, or when writes that never became part of the history left traces after the end.
    /// </summary>
    public bool IsTorn { get; private set; }

    /// <summary>True when nothing was ever written after the header.</summary>
    public bool IsPristine { get; private set; }

    public void Run()
    {
        IsPristine = JournalFormat.IsZero(_segment[JournalFormat.BlockBytes..(int)_dataOffset])
            && _unwritten.AreAll(_segment[(int)_dataOffset..]);
        IsDamaged = SegmentHeader.Find(_segment, _sequence, _segment.Length) is null;
        End = _dataOffset;
        if (IsPristine) return;

        ReadIdentifiers();
        ReadHeaders();
        var provenEnd = _acceptedEnd ?? ProvenEnd();
        var limit = _acceptedEnd ?? _segment.Length;
        while (End < limit && Step(provenEnd, limit))
        {
        }

        if (_acceptedEnd is null && (_identifiers.Count > _ordinal || !_unwritten.AreAll(_segment[(int)End..]))) IsTorn = true;
        if (_acceptedEnd > End) IsDamaged = true;
    }

    /// <summary>Takes the group at the end, or finds that the history ends here.</summary>
    private bool Step(long provenEnd, long limit)
    {
        var identifier = IdentifierAt(_ordinal, End);
        var header = identifier ?? NextHeaderAt(End) ?? NextTrailer();
        if (header is not { } group) return SkipGap(provenEnd, limit);

        var read = GroupScan.Read(group, DataOf(group), out var isIntact);
        if (!isIntact)
        {
            if (group.End > provenEnd && IsLost(group)) return false;
            DamagedGroups++;
        }

        if (IsSlotZero(_ordinal)) Unlisted.Add(group);
        else if (identifier is null) IsTorn = true;
        Groups.Add(read);
        End = group.End;
        _ordinal++;
        return true;
    }

    private readonly bool IsLost(GroupHeader group)
    {
        var extent = _segment[(int)group.Offset..(int)group.End];
        return group.IsSealed
            ? _unwritten.AreAny(extent)
            : IsSlotZero(_ordinal) || JournalFormat.CountZeroSectors(extent) > group.ZeroSectors;
    }

    private readonly ReadOnlySpan<byte> DataOf(GroupHeader group)
    {
        if (!group.IsSealed) return _segment.Slice((int)group.Offset, group.GroupBytes);

        var data = new byte[group.GroupBytes];
        SealedSectors.Open(_segment[(int)group.Offset..(int)group.End], 0, data);
        return data;
    }

    /// <summary>Handles a place without header and identifier: the end of the log, or damage if the place was flushed before.</summary>
    private bool SkipGap(long provenEnd, long limit)
    {
        var next = NextKnown();
        if (End < provenEnd)
        {
            IsDamaged = true;
            if (next is not { } known || known.Offset >= limit)
            {
                End = Math.Min(provenEnd, limit);
                return false;
            }

            End = known.Offset;
            _ordinal = known.Ordinal;
            return true;
        }

        IsDamaged |= MayHaveLostGroup();
        return false;
    }

    /// <summary>
    /// No crash leaves an unreadable identifier, or a wholly written block without a header. The first group of a segment is flushed with
    /// its identifier, so an empty slot is enough there.
    /// </summary>
    private readonly bool MayHaveLostGroup()
    {
        var block = _segment.Slice((int)End, JournalFormat.BlockBytes);
        return IsSlotZero(_ordinal)
            ? _ordinal > 0 && !_unwritten.AreAny(block)
            : IdentifierAt(_ordinal, null) is null && !_unwritten.AreAll(block);
    }

    private readonly GroupHeader? NextKnown()
    {
        GroupHeader? next = null;
        foreach (var known in _headers) Consider(known, ref next);
        foreach (var known in _identifiers)
        {
            if (known is { } identifier) Consider(identifier, ref next);
        }

        return next;
    }

    private readonly void Consider(GroupHeader known, ref GroupHeader? next)
    {
        if (known.Offset > End && (next is null || known.Offset < next.Value.Offset)) next = known;
    }

    /// <summary>How far the segment was flushed, according to its groups. Each one says that for the time before it was written.</summary>
    private readonly long ProvenEnd()
    {
        var end = _dataOffset;
        foreach (var header in _headers) end = Math.Max(end, header.DurableEnd);
        foreach (var identifier in _identifiers) end = Math.Max(end, identifier?.DurableEnd ?? 0);
        return end;
    }

    private readonly void ReadIdentifiers()
    {
        var slots = (int)(_segment.Length / JournalFormat.BlockBytes);
        var used = slots;
        while (used > 0 && IsSlotZero(used - 1)) used--;
        for (var slot = 0; slot < used; slot++)
        {
            var known = GroupHeader.TryRead(Slot(slot), _sequence, _segment.Length, out var identifier)
                && identifier.Ordinal == slot;
            _identifiers.Add(known ? identifier : null);
        }
    }

    private readonly void ReadHeaders()
    {
        for (var at = _dataOffset; at < _segment.Length; at += JournalFormat.BlockBytes)
        {
            if (GroupHeader.TryRead(_segment.Slice((int)at, GroupHeader.Bytes), _sequence, _segment.Length, out var header)
                && header.Offset == at)
            {
                _headers.Add(header);
            }
        }
    }

    private readonly GroupHeader? IdentifierAt(int ordinal, long? offset) =>
        ordinal < _identifiers.Count && _identifiers[ordinal] is { } known && (offset is null || known.Offset == offset)
            ? known : null;

    /// <summary>The header of the group that begins at <see cref="End"/>, if there is a copy of it at the offset.</summary>
    private readonly GroupHeader? NextHeaderAt(long offset) =>
        GroupHeader.TryRead(_segment.Slice((int)offset, GroupHeader.Bytes), _sequence, _segment.Length, out var header)
        && header.Offset == End && header.Ordinal == _ordinal
            ? header : null;

    private readonly GroupHeader? NextTrailer()
    {
        for (var end = End + JournalFormat.BlockBytes; end <= _segment.Length; end += JournalFormat.BlockBytes)
        {
            if (NextHeaderAt(end - GroupHeader.TrailerDistance) is { } trailer && trailer.End == end) return trailer;
        }

        return null;
    }

    private readonly ReadOnlySpan<byte> Slot(int ordinal) =>
        _segment.Slice(JournalFormat.BlockBytes + ordinal * GroupHeader.Bytes, GroupHeader.Bytes);

    private readonly bool IsSlotZero(int ordinal) => JournalFormat.IsZero(Slot(ordinal));
}
