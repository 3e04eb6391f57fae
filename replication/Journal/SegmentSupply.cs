using System.Collections.Concurrent;
using Gateway.Replication.Disks;

namespace Gateway.Replication.Journal;

/// <summary>
/// Prepares segments ahead of their use, with their blocks allocated and flushed, and disposes of trimmed ones, so that the journal
/// thread neither waits for this nor meets a full disk in the middle of an append.
/// </summary>
/// <remarks>
/// Threading: one background caller of <see cref="Prepare"/> and one journal thread. The lock is held during the disk's
/// work on purpose: the journal thread takes it only when no segment is ready and it needs the very one being made.
/// </remarks>
internal sealed class SegmentSupply : IDisposable
{
    private const int FillBytes = 256 << 10;

    /// <summary>
    /// Trimmed segments that are kept to be used again: about as many as one checkpoint lets go. A new file would have to be filled with
    /// zeros, which takes as much of the disk as the entries themselves.
    /// </summary>
    private const int KeptMax = 5;

    /// <summary>With less room on the disk than this number of segments, none is kept.</summary>
    private const int KeptAboveSegments = 32;

    private readonly IDisk _disk;
    private readonly JournalLogOptions _options;
    private readonly Lock _gate = new();
    private readonly ConcurrentQueue<JournalSegment> _retired = new();
    private JournalSegment? _found;
    private JournalSegment? _spare;
    private ulong _nextSequence;
    private Predicate<double>? _pause;
    private volatile bool _isAwaited;

    /// <param name="found">A segment found at recovery that nothing was acknowledged in; what a crash left there is overwritten.</param>
    public SegmentSupply(IDisk disk, JournalLogOptions options, ulong nextSequence, JournalSegment? found)
    {
        _disk = disk;
        _options = options;
        _nextSequence = nextSequence;
        _found = found;
    }

    /// <summary>True when <see cref="Prepare"/> has something to do. Reading it never waits.</summary>
    public bool IsDue => Volatile.Read(ref _spare) is null || _retired.Count > KeptMax;

    /// <summary>The size of the segment that is there to be taken; 0 when there is none.</summary>
    public long SpareBytes => (Volatile.Read(ref _spare) ?? Volatile.Read(ref _found))?.Bytes ?? 0;

    /// <summary>The size of the next segment that is made.</summary>
    public long NextBytes => _options.BytesOf(Volatile.Read(ref _nextSequence));

    /// <inheritdoc cref="JournalLogOptions.FlushesWhatItLeaves"/>
    public bool FlushesWhatIsLeft => _options.FlushesWhatItLeaves;

    /// <summary>True when trimmed segments may be kept.</summary>
    public bool HasMuchRoom => _disk.Space.AvailableBytes > KeptAboveSegments * _options.SegmentBytes;

    /// <summary>Makes a spare segment if there is none, and drops retired ones. False when the disk is full.</summary>
    /// <param name="pause">
    /// Leaves the disk to others for a while. Called between the parts of a new segment, until somebody waits for it. It gets the share
    /// that is done, and returns true to be called again. That is ignored on a disk with little room.
    /// </param>
    public bool Prepare(Predicate<double>? pause = null)
    {
        _isAwaited |= pause is null;
        lock (_gate)
        {
            _pause = pause;
            var hasSpare = PrepareLocked();
            _isAwaited = false;
            return hasSpare;
        }
    }

    /// <summary>The next segment, prepared now when the background is late.</summary>
    /// <exception cref="DiskException">The disk is full or failed.</exception>
    public JournalSegment Take()
    {
        if (Interlocked.Exchange(ref _spare, null) is { } ready) return ready;
        if (!Prepare()) throw new DiskException(DiskFault.Full, "There is no room for another journal segment.");
        return Interlocked.Exchange(ref _spare, null)!;
    }

    /// <summary>Hands over trimmed segments, oldest first. The trim must be durable.</summary>
    public void Retire(JournalSegment segment) => _retired.Enqueue(segment);

    public void Dispose()
    {
        lock (_gate)
        {
            _spare?.Dispose();
            _found?.Dispose();
            while (_retired.TryDequeue(out var segment)) segment.Dispose();
        }
    }

    private bool PrepareLocked()
    {
        if (_found is { } found)
        {
            // A crash may have left there what was never acknowledged.
            if (!IsPristine(found))
            {
                Fill(found.File, found.Sequence, found.Bytes);
                found = new JournalSegment(found.Sequence, found.Name, found.File);
            }

            Volatile.Write(ref _spare, found);
            Volatile.Write(ref _found, null);
        }

        // On a full disk a trimmed segment still has its place, though it may be smaller.
        if (_spare is null && !TryMakeSpare(_options.BytesOf(_nextSequence))
            && !(_retired.TryPeek(out var trimmed) && TryMakeSpare(trimmed.Bytes)))
        {
            return false;
        }

        // One by one, each durable before the next: a gap between the files left would look like a lost segment.
        var kept = HasMuchRoom ? KeptMax : 0;
        while (_retired.Count > kept && _retired.TryDequeue(out var old))
        {
            old.Dispose();
            _disk.Delete(old.Name);
            _disk.SyncDirectory();
        }

        return true;
    }

    private static bool IsPristine(JournalSegment segment)
    {
        try
        {
            return IsPrepared(segment);
        }
        catch (DiskException)
        {
            // What cannot be read is written.
            return false;
        }
    }

    private static bool IsPrepared(JournalSegment segment)
    {
        var bytes = new byte[(int)Math.Min(FillBytes, segment.Bytes)];
        for (long at = 0; at < segment.Bytes; at += bytes.Length)
        {
            var part = bytes.AsSpan(0, (int)Math.Min(bytes.Length, segment.Bytes - at));
            if (segment.File.ReadMedium(at, part) < part.Length) return false;
            if (at == 0 && SegmentHeader.Find(part, segment.Sequence, segment.Bytes) is not { IsSealed: true }) return false;

            var table = (int)Math.Clamp(segment.DataOffset - at, 0, part.Length);
            if (!JournalFormat.IsZero(part[(at == 0 ? JournalFormat.BlockBytes : 0)..table])) return false;
            if (!segment.Unwritten.AreAll(part[table..])) return false;
        }

        return true;
    }

    /// <summary>False when the disk is full.</summary>
    private bool TryMakeSpare(long bytes)
    {
        try
        {
            Volatile.Write(ref _spare, MakeSpare(bytes));
            return true;
        }
        catch (DiskException e) when (e.Fault == DiskFault.Full)
        {
            DropPartial();
            return false;
        }
    }

    private JournalSegment MakeSpare(long bytes)
    {
        var partial = JournalFormat.SpareName(_options.Name);
        var sequence = _nextSequence;
        if (TakeRetired(partial, bytes) is { } old)
        {
            using var file = _disk.Open(partial);
            Recycle(file, old, sequence);
        }
        else
        {
            using var file = _disk.Create(partial);
            Fill(file, sequence, bytes);
        }

        var name = JournalFormat.SegmentName(_options.Name, sequence);
        _disk.Rename(partial, name);
        _disk.SyncDirectory();
        _nextSequence++;
        return new JournalSegment(sequence, name, _disk.Open(name));
    }

    /// <summary>A retired segment keeps its place on the disk: on a full disk a new file might not get one.</summary>
    private JournalSegment? TakeRetired(string partial, long bytes)
    {
        if (!_retired.TryPeek(out var old) || old.Bytes != bytes) return null;

        // Its header is read before the file is closed.
        _ = old.Header;
        _retired.TryDequeue(out _);
        old.Dispose();
        _disk.Rename(old.Name, partial);
        _disk.SyncDirectory();
        return old;
    }

    /// <summary>
    /// Keeps the groups of a retired segment: their seals tell them from new ones. Only the identifiers, and what follows the last group,
    /// become zeros.
    /// </summary>
    private void Recycle(IDiskFile file, JournalSegment old, ulong sequence)
    {
        if (!old.Header.IsSealed || old.End <= old.DataOffset)
        {
            Fill(file, sequence, old.Bytes);
            return;
        }

        Clear(file, JournalFormat.BlockBytes, old.DataOffset);
        Clear(file, old.End, old.Bytes);
        WriteHeader(file, new SegmentHeader(sequence, old.Bytes, IsSealed: true, old.Sequence));
    }

    private void Fill(IDiskFile file, ulong sequence, long bytes)
    {
        file.Allocate(bytes);
        Clear(file, JournalFormat.BlockBytes, bytes);
        WriteHeader(file, new SegmentHeader(sequence, bytes, IsSealed: true, 0));
    }

    /// <summary>
    /// Flushes in parts, so that the journal's own flushes do not queue behind the whole segment. Once the journal waits for this very
    /// segment, one flush is faster. All is flushed before the header may say that it is clear.
    /// </summary>
    private void Clear(IDiskFile file, long from, long to)
    {
        var zeroes = new byte[(int)Math.Min(FillBytes, to - from)];
        var isFlushed = true;
        for (var at = from; at < to; at += zeroes.Length)
        {
            file.Write(at, zeroes.AsSpan(0, (int)Math.Min(zeroes.Length, to - at)));
            isFlushed = !_isAwaited;
            if (!isFlushed) continue;
            file.Sync();
            var pauses = true;
            while (pauses && !_isAwaited) pauses = _pause?.Invoke((double)at / to) == true && HasMuchRoom;
        }

        if (!isFlushed) file.Sync();
    }

    private static void WriteHeader(IDiskFile file, SegmentHeader header)
    {
        var block = new byte[JournalFormat.BlockBytes];
        header.Write(block);
        file.Write(0, block);
        file.Sync();
    }

    private void DropPartial()
    {
        var partial = JournalFormat.SpareName(_options.Name);
        if (!_disk.List().Contains(partial)) return;
        _disk.Delete(partial);
        _disk.SyncDirectory();
    }
}
