using System.Runtime.InteropServices;
using Gateway.Replication.Disks;

namespace Gateway.Replication.Journal;

/// <summary>
/// Reads the newest segment that summarizes what was before it, and those behind it, in the order they were written, and replays
/// their groups into an index. See journal-format.md for the rules.
/// </summary>
internal sealed class LogRecovery
{
    private readonly IDisk _disk;
    private readonly JournalLogOptions _options;
    private readonly Dictionary<ulong, (ulong TailSequence, long TailEnd)> _opens = [];
    private readonly LogReplay _replay;
    private ActiveSegment? _last;
    private bool _isLastClean;
    private bool _isStructureDamaged;
    private int _segmentsScanned;

    private LogRecovery(IDisk disk, JournalLogOptions options)
    {
        _disk = disk;
        _options = options;
        _replay = new LogReplay(new EntryIndex(new UnreadSegments(Segments).Find));
    }

    public List<JournalSegment> Segments { get; } = [];

    public EntryIndex Index => _replay.Index;

    public DamagedEntries Damaged => _replay.Damaged;

    public bool IsDamaged => _isStructureDamaged || _replay.IsDamaged || _replay.Damaged.Count > 0;

    public int DamagedGroups { get; private set; }

    /// <summary>A prepared segment that nothing was acknowledged in.</summary>
    public JournalSegment? Spare { get; private set; }

    public ulong NextSequence { get; private set; } = 1;

    /// <summary>Where the history ends; the sequence is 0 when there is none.</summary>
    public (ulong Sequence, long End) Tail { get; private set; }

    public static LogRecovery Run(IDisk disk, JournalLogOptions options)
    {
        var recovery = new LogRecovery(disk, options);
        recovery.Run();
        if (!recovery.MissesSegment()) return recovery;

        // Damage can be determined only from all remaining segments.
        foreach (var segment in recovery.Segments) segment.Dispose();
        return Run(disk, options with { ReadsAll = true });
    }

    private void Run()
    {
        OpenFiles();
        if (Segments.Count == 0)
        {
            _isStructureDamaged = _options.MustExist;
            return;
        }

        var first = FindSummary();
        CheckForMissing(first);
        for (var at = first; at < Segments.Count; at++) ScanSegment(Segments[at]);
        _replay.Complete();
    }

    public SegmentSupply MakeSupply()
    {
        if (Spare is not null) Segments.Remove(Spare);
        return new SegmentSupply(_disk, _options, NextSequence, Spare);
    }

    public GroupWriter MakeWriter(SegmentSupply supply)
    {
        // What the scan accepted may have been in the page cache only; it must be durable before it is vouched for.
        _last?.WriteIdentifiers();
        _last?.Sync();

        // A new segment records for the next start what this one had to read of others.
        var isSound = !IsDamaged;
        var goesOn = _isLastClean && !_options.Suspect && (_segmentsScanned <= 1 || !isSound);
        return new GroupWriter(
            supply, Segments, Index, () => isSound && Damaged.Count == 0, goesOn ? _last : null, Tail);
    }

    private void OpenFiles()
    {
        var partial = JournalFormat.SpareName(_options.Name);
        foreach (var name in _disk.List())
        {
            if (name == partial) _disk.Delete(name);
            if (!JournalFormat.TryParseName(_options.Name, name, out var sequence)) continue;

            var file = _disk.Open(name);
            Segments.Add(new JournalSegment(sequence, name, file));
            NextSequence = Math.Max(NextSequence, sequence + 1);
        }

        Segments.Sort((a, b) => a.Sequence.CompareTo(b.Sequence));
    }

    /// <summary>Takes the newest summary over; the position of its segment, 0 when there is none to trust.</summary>
    private int FindSummary()
    {
        for (var at = Segments.Count - 1; at >= 0; at--)
        {
            var segment = Segments[at];
            if (segment.ReadOpening() is { } opening) _opens[segment.Sequence] = opening;
            if (_options.ReadsAll || IsVoid(segment.Sequence) || LogSummary.ReadFrom(segment) is not { } summary) continue;

            _replay.Begin(summary);
            foreach (var left in summary.Segments)
            {
                if (Segments.Find(segment => segment.Sequence == left.Sequence) is not { } known) continue;
                (known.End, known.LastIndex) = (left.End, left.LastIndex);
            }

            return at;
        }

        return 0;
    }

    /// <summary>A segment that recovery did not read, and that holds entries, is not there.</summary>
    private bool MissesSegment()
    {
        var there = Segments.Where(segment => segment.IsWhole).Select(segment => segment.Sequence).ToHashSet();
        return Index.Runs.Any(run => run.Segment != 0 && !there.Contains(run.Segment));
    }

    /// <summary>Void: between a segment and the one in which the history before it ends.</summary>
    private bool IsVoid(ulong sequence)
    {
        foreach (var (opened, open) in _opens)
        {
            if (open.TailSequence < sequence && sequence < opened) return true;
        }

        return false;
    }

    private void CheckForMissing(int first)
    {
        for (var i = first + 1; i < Segments.Count; i++)
        {
            for (var missing = Segments[i - 1].Sequence + 1; missing < Segments[i].Sequence; missing++)
            {
                if (!IsVoid(missing)) _isStructureDamaged = true;
            }
        }
    }

    private long? AcceptedEnd(ulong sequence)
    {
        long? end = null;
        ulong from = 0;
        foreach (var (opened, open) in _opens)
        {
            if (open.TailSequence != sequence || opened < from) continue;
            from = opened;
            end = open.TailEnd;
        }

        return end;
    }

    private unsafe void ScanSegment(JournalSegment segment)
    {
        if (IsVoid(segment.Sequence)) return;
        if (!segment.IsWhole)
        {
            _isStructureDamaged = true;
            return;
        }

        if (segment == Segments[^1] && segment.IsUnused())
        {
            if (segment.Bytes >= _options.FirstBytes && !_options.Suspect) Spare = segment;
            return;
        }

        var memory = (byte*)NativeMemory.AlignedAlloc((nuint)segment.Bytes, JournalFormat.BlockBytes);
        try
        {
            var bytes = new Span<byte>(memory, (int)segment.Bytes);
            var got = segment.File.ReadMedium(0, bytes);
            bytes[got..].Clear();
            var scan = new SegmentScan(segment.Sequence, segment.Unwritten, bytes, AcceptedEnd(segment.Sequence));
            scan.Run();
            Take(segment, scan, bytes);
        }
        finally
        {
            NativeMemory.AlignedFree(memory);
        }
    }

    private void Take(JournalSegment segment, SegmentScan scan, ReadOnlySpan<byte> bytes)
    {
        if (scan.IsPristine) return;

        _isStructureDamaged |= scan.IsDamaged;
        DamagedGroups += scan.DamagedGroups;
        foreach (var group in scan.Groups)
        {
            _replay.Apply(group);
            if (group.Header.Count > 0) segment.LastIndex = Math.Max(segment.LastIndex, group.Header.Last);
        }

        // A segment whose opening never became durable is not part of the history, and the tail stays before it.
        if (scan.Groups.Count > 0)
        {
            Tail = (segment.Sequence, segment.End = scan.End);
            _segmentsScanned++;
            var table = bytes.Slice(JournalFormat.BlockBytes, JournalFormat.TableBytes(segment.Bytes)).ToArray();
            _last = new ActiveSegment(segment, table, scan.End, scan.Ordinals);
            foreach (var group in scan.Unlisted) _last.AddIdentifier(group);
        }

        // An earlier version laid its groups out in another way.
        _isLastClean = segment.Header.IsSealed && !scan.IsTorn && !scan.IsDamaged && scan.DamagedGroups == 0 && scan.Groups.Count > 0;
    }
}
