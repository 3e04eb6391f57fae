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
    /// <summary>
    /// Trimmed segments that are kept to be used again: about as many as one checkpoint releases. A new file would have to be filled with
    /// zeros, which takes as much of the disk as the entries themselves.
    /// </summary>
    private const int KeptMax = 5;

    /// <summary>With less space on the disk than this number of segments, none is kept.</summary>
    private const int KeptAboveSegments = 32;

    /// <summary>The first segment that is filled ahead. A journal that is still in its first one does not need that space yet.</summary>
    private const ulong FirstFilledAhead = 4;

    private readonly IDisk _disk;
    private readonly JournalLogOptions _options;
    private readonly SegmentFill _fill;
    private readonly string _partial;
    private readonly Lock _gate = new();
    private readonly ConcurrentQueue<JournalSegment> _retired = new();
    private JournalSegment? _found;
    private JournalSegment? _spare;
    private ulong _nextSequence;

    /// <summary>How far the file of the segment after the spare one has its zeros. 0 when there is no such file.</summary>
    private long _aheadBytes;

    /// <summary>The partial file may exist and is of no use. It was left for lack of a descriptor.</summary>
    private bool _hasLeftover;

    /// <summary>The segment before <see cref="_nextSequence"/> is complete, but could not be opened.</summary>
    private bool _hasUnopened;
    private Predicate<double>? _pause;
    private Func<double>? _dueShare;
    private volatile bool _isAwaited;

    /// <param name="found">A segment found at recovery that nothing was acknowledged in; what a crash left there is overwritten.</param>
    public SegmentSupply(IDisk disk, JournalLogOptions options, ulong nextSequence, JournalSegment? found)
    {
        _disk = disk;
        _options = options;
        _fill = new SegmentFill(() => _isAwaited, Pause, () => _dueShare?.Invoke() ?? 0);
        _partial = JournalFormat.SpareName(options.Name);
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
    public bool HasAmpleSpace => _disk.Space.AvailableBytes > KeptAboveSegments * _options.SegmentBytes;

    /// <summary>True when <see cref="FillAhead"/> has something to do. Reading it never waits for the lock.</summary>
    public bool IsAheadDue => Volatile.Read(ref _spare) is not null && _retired.IsEmpty
        && Volatile.Read(ref _nextSequence) >= FirstFilledAhead && Volatile.Read(ref _aheadBytes) < NextBytes && HasAmpleSpace;

    private bool HasSurplus => _retired.Count > 1
        || (_retired.TryPeek(out var old) && (old.Bytes != NextBytes || Volatile.Read(ref _aheadBytes) > 0));

    /// <summary>Makes a spare segment if there is none, and drops retired ones. False when the disk is full.</summary>
    /// <param name="pause">
    /// Leaves the disk to others for a while. Called between the parts of a new segment, until a writer waits for it. It gets the share
    /// that is done, and returns true to be called again. That is ignored on a disk with little space.
    /// </param>
    /// <param name="dueShare">The share that should be done by now. The further it is ahead, the more parts share a flush.</param>
    /// <exception cref="DiskException">After <see cref="DiskFault.TooManyFiles"/> the call may be repeated.</exception>
    public bool Prepare(Predicate<double>? pause = null, Func<double>? dueShare = null)
    {
        _isAwaited |= pause is null;
        lock (_gate)
        {
            (_pause, _dueShare) = (pause, dueShare);
            var hasSpare = PrepareLocked();
            _isAwaited = false;
            return hasSpare;
        }
    }

    /// <summary>
    /// Fills one more part of the file for the segment after the spare one. Then a burst of writes that takes the spare segment does not
    /// share the disk with zeros. False when the disk is full.
    /// </summary>
    public bool FillAhead()
    {
        lock (_gate)
        {
            if (!IsAheadDue) return true;
            if (_hasLeftover) DropPartial();

            try
            {
                using var file = OpenPartial();
                if (_aheadBytes == 0) file.Allocate(NextBytes);
                Volatile.Write(ref _aheadBytes, SegmentFill.ClearParts(file, _aheadBytes, NextBytes, parts: 1));
                return true;
            }
            catch (DiskException e) when (e.Fault == DiskFault.Full)
            {
                DropPartial();
                return false;
            }
        }
    }

    /// <summary>
    /// Deletes the oldest trimmed segment, unless it is the only file for the segment after the spare one. For a journal that has been idle
    /// for long. False when there is nothing to delete.
    /// </summary>
    public bool DropSurplus()
    {
        lock (_gate) return HasSurplus && DropOldest();
    }

    /// <summary>The next segment, prepared now when the background is late.</summary>
    /// <exception cref="DiskException">The disk is full or failed.</exception>
    public JournalSegment Take()
    {
        if (Interlocked.Exchange(ref _spare, null) is { } ready) return ready;
        if (!Prepare()) throw new DiskException(DiskFault.Full, "There is no space for another journal segment.");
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
            if (!SegmentFill.IsPristine(found))
            {
                _fill.Fill(found.File, found.Sequence, found.Bytes);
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

        var kept = HasAmpleSpace ? KeptMax : 0;
        while (_retired.Count > kept) DropOldest();
        if (kept == 0 && _aheadBytes > 0) DropPartial();
        return true;
    }

    // One by one, each durable before the next: a gap between the files left would look like a lost segment.
    private bool DropOldest()
    {
        if (!_retired.TryDequeue(out var old)) return false;
        old.Dispose();
        _disk.Delete(old.Name);
        _disk.SyncDirectory();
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
        if (!_hasUnopened) MakeFile(bytes);

        _hasUnopened = true;
        var name = JournalFormat.SegmentName(_options.Name, _nextSequence - 1);
        var spare = new JournalSegment(_nextSequence - 1, name, _disk.Open(name));
        _hasUnopened = false;
        return spare;
    }

    private void MakeFile(long bytes)
    {
        if (_hasLeftover) DropPartial();

        var sequence = _nextSequence;
        if (_aheadBytes == 0 && TakeRetired(bytes) is { } old)
        {
            _hasLeftover = true;
            using var file = _disk.Open(_partial);
            _hasLeftover = false;
            _fill.Recycle(file, old, sequence);
        }
        else
        {
            using var file = OpenPartial();
            _fill.Fill(file, sequence, bytes, _aheadBytes);
        }

        _disk.Rename(_partial, JournalFormat.SegmentName(_options.Name, sequence));
        _disk.SyncDirectory();
        Volatile.Write(ref _aheadBytes, 0);
        _nextSequence++;
    }

    /// <summary>A retired segment keeps its place on the disk: on a full disk a new file might not get one.</summary>
    private JournalSegment? TakeRetired(long bytes)
    {
        if (!_retired.TryPeek(out var old) || old.Bytes != bytes) return null;

        // Its header is read before the file is closed.
        _ = old.Header;
        _retired.TryDequeue(out _);
        old.Dispose();
        _disk.Rename(old.Name, _partial);
        _disk.SyncDirectory();
        return old;
    }

    private void Pause(double filled)
    {
        var pauses = true;
        while (pauses && !_isAwaited) pauses = _pause?.Invoke(filled) == true && HasAmpleSpace;
    }

    private IDiskFile OpenPartial() => _aheadBytes == 0 ? _disk.Create(_partial) : _disk.Open(_partial);

    private void DropPartial()
    {
        Volatile.Write(ref _aheadBytes, 0);

        // The listing needs a descriptor too.
        _hasLeftover = true;
        var exists = _disk.Exists(_partial);
        _hasLeftover = false;
        if (!exists) return;
        _disk.Delete(_partial);
        _disk.SyncDirectory();
    }
}
