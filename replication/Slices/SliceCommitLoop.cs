using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Gateway.Replication.Slices;

/// <summary>What the commit thread of a <see cref="SliceStore"/> does, one group after another.</summary>
internal sealed class SliceCommitLoop(
    SliceCatalog catalog, SliceWriter writer, SliceCompaction compaction, SliceRelease release, SliceReclaim reclaim)
{
    private const int PendingDiscardsMax = 64 << 10;

    /// <summary>Between two requests to count the space of deleted segments: each may cost the file system a commit.</summary>
    private static readonly TimeSpan CountingPause = TimeSpan.FromSeconds(1);

    /// <summary>Deletes no further segment in one go after this time, because writers may wait.</summary>
    private static readonly TimeSpan DeletionMax = TimeSpan.FromMilliseconds(20);

    /// <summary>Longer than every pause of the work in the background.</summary>
    private static readonly TimeSpan RestAfter = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly HashSet<SliceId> _pendingDiscards = [];
    private readonly Dictionary<SliceId, SliceWrite> _group = [];
    private readonly CompactionPace _pace = new(TimeProvider.System);
    private long _countedAt;
    private long _workedAt = Stopwatch.GetTimestamp();
    private bool _wasFull;
    private bool _isMeasured;
    private volatile bool _mayHaveDead = true;

    public SliceSpace FreeSpace => writer.FreeSpace;

    /// <summary>Nothing is left to do until the next write or discard.</summary>
    public bool IsResting => Stopwatch.GetElapsedTime(_workedAt) > RestAfter;

    public void Discard(ReadOnlySpan<SliceId> slices)
    {
        foreach (var id in slices)
        {
            if (!catalog.Discard(id)) continue;
            _mayHaveDead = true;

            // A record that cannot be kept is not permanently lost: the owner's inventory finds the slice after a restart.
            lock (_gate)
            {
                if (_pendingDiscards.Count < PendingDiscardsMax) _pendingDiscards.Add(id);
            }
        }
    }

    /// <summary>Writes the group and the discards so far, flushes once, publishes; every write has its outcome then.</summary>
    public void Commit(List<SliceWrite> group)
    {
        _group.Clear();
        foreach (var write in group) write.Outcome = Place(write);
        if (group.Count == 0 && !HasDiscards()) return;

        _workedAt = Stopwatch.GetTimestamp();
        var discarded = PlaceDiscards();
        writer.Flush();
        release.Add(discarded);
        foreach (var (id, write) in _group) catalog.Publish(id, write.Place);

        // A second write of a slice of the same group was answered by the first.
        foreach (var write in group) write.Outcome ??= _group[write.Slice.Id].Outcome;
    }

    /// <summary>Frees the memory of the spare copies that the last group has written.</summary>
    public void DropSpares()
    {
        foreach (var (id, write) in _group)
        {
            if (!write.IsSpare || catalog.TryUse(id, out var place) is not { } segment) continue;

            segment.File.DropCached(place.Offset, place.RecordBytes);
            segment.EndUse();
        }
    }

    /// <summary>Deletes dead segments, and moves live slices together at a bounded rate.</summary>
    public void KeepHouse()
    {
        reclaim.ThrowIfFailed();
        if (!_isMeasured)
        {
            compaction.Measure();
            _isMeasured = true;
        }

        var forgotten = new List<SliceId>();
        var hasWorked = _mayHaveDead;
        if (hasWorked)
        {
            _mayHaveDead = false;
            _mayHaveDead |= !compaction.DeleteDead(forgotten, _wasFull ? TimeSpan.MaxValue : DeletionMax);
        }

        hasWorked |= release.Run() | Compact() | reclaim.IsBusy;
        if (Stopwatch.GetElapsedTime(_countedAt) >= CountingPause && reclaim.TakeClosed())
        {
            writer.CountDeleted();
            _countedAt = Stopwatch.GetTimestamp();
        }

        if (hasWorked) _workedAt = Stopwatch.GetTimestamp();
        if (forgotten.Count == 0) return;
        lock (_gate) _pendingDiscards.ExceptWith(forgotten);
    }

    private bool Compact()
    {
        // Compaction takes space before it frees some. On a full disk, the space of the last segment must be back first.
        if (_wasFull && reclaim.IsClosing) return false;

        var bytesMax = _wasFull ? long.MaxValue : _pace.BytesDue;
        _wasFull = false;
        if (bytesMax == 0) return false;

        var moved = compaction.Move(bytesMax);
        _pace.Note(bytesMax, moved);
        if (compaction.HasEmptied) _mayHaveDead = true;
        return moved > 0;
    }

    private SliceOutcome? Place(SliceWrite write)
    {
        var id = write.Slice.Id;
        if (_group.ContainsKey(id)) return null;

        var known = catalog.Find(id);
        if (known.State == SliceState.Dead) return SliceOutcome.Absent;
        if (known.State == SliceState.Live && !write.Replaces) return SliceOutcome.Ok;

        var outcome = writer.Place(
            write.Volume, write.Slice, write.Data.Span, write.BlockCrcs.Span, known.State == SliceState.Damaged, out var place);
        _wasFull |= outcome == SliceOutcome.NoSpace;
        if (outcome != SliceOutcome.Ok) return outcome;
        write.Place = place;
        write.Outcome = outcome;
        _group.Add(id, write);
        return outcome;
    }

    private bool HasDiscards()
    {
        lock (_gate) return _pendingDiscards.Count > 0;
    }

    // Those whose records the next flush makes durable.
    private List<SliceId> PlaceDiscards()
    {
        List<SliceId> ids;
        lock (_gate) ids = [.. _pendingDiscards];
        if (ids.Count == 0 || !writer.PlaceDiscards(CollectionsMarshal.AsSpan(ids))) return [];
        lock (_gate) _pendingDiscards.ExceptWith(ids);
        return ids;
    }
}
