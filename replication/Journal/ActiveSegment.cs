namespace Gateway.Replication.Journal;

/// <summary>The segment that takes new groups, and its identifier table in memory.</summary>
internal sealed class ActiveSegment
{
    /// <summary>The table is far from the groups, so a flush that includes it costs a spinning disk a second seek.</summary>
    private const int UnlistedMax = 64;

    private readonly byte[] _table;
    private int _dirtyFrom = int.MaxValue;
    private int _dirtyTo;

    public ActiveSegment(JournalSegment segment)
        : this(segment, new byte[JournalFormat.TableBytes(segment.Bytes)], segment.DataOffset, 0)
    {
    }

    public ActiveSegment(JournalSegment segment, byte[] table, long end, int ordinal)
    {
        Segment = segment;
        Seal = SealedSectors.SealOf(segment.Sequence);
        _table = table;
        End = DurableEnd = end;
        Ordinal = ordinal;
    }

    public JournalSegment Segment { get; }

    /// <summary>Of its sectors.</summary>
    public uint Seal { get; }

    /// <summary>Where the next group goes.</summary>
    public long End { get; private set; }

    public int Ordinal { get; private set; }

    /// <summary>Flushed up to here.</summary>
    public long DurableEnd { get; private set; }

    public bool HasUnflushed => DurableEnd < End;

    /// <summary>False while the trailers of the newest groups can stand in for their identifiers.</summary>
    public bool AreIdentifiersDue { get; private set; }

    public void Add(in GroupHeader header)
    {
        AddIdentifier(header);
        End = header.End;
        Ordinal++;

        // Recovery looks for the first identifier without reading the groups.
        AreIdentifiersDue |= header.Kind == GroupKind.Open || !header.HasRoomForTrailer || _dirtyTo - _dirtyFrom >= UnlistedMax;
    }

    public void AddIdentifier(in GroupHeader header)
    {
        header.Write(_table.AsSpan(header.Ordinal * GroupHeader.Bytes));
        _dirtyFrom = Math.Min(_dirtyFrom, header.Ordinal);
        _dirtyTo = header.Ordinal + 1;
    }

    /// <summary>Writes the identifiers added since the last call, in whole sectors.</summary>
    public void WriteIdentifiers()
    {
        if (_dirtyFrom >= _dirtyTo) return;

        var from = _dirtyFrom * GroupHeader.Bytes / JournalFormat.SectorBytes * JournalFormat.SectorBytes;
        var to = (_dirtyTo * GroupHeader.Bytes + JournalFormat.SectorBytes - 1)
            / JournalFormat.SectorBytes * JournalFormat.SectorBytes;
        Segment.File.Write(JournalFormat.BlockBytes + from, _table.AsSpan(from, to - from));
        (_dirtyFrom, AreIdentifiersDue) = (int.MaxValue, false);
    }

    public void Sync()
    {
        Segment.File.Sync();
        DurableEnd = End;
    }
}
