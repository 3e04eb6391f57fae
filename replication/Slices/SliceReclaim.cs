using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.ExceptionServices;
using Gateway.Replication.Disks;

namespace Gateway.Replication.Slices;

/// <summary>
/// Gives space back to the disk: closes deleted segments and makes holes. Where the file system reports free blocks to the disk, one
/// deleted segment takes as long as hundreds of flushes. So this is not done on the commit thread, for which writers wait.
/// </summary>
/// <remarks>The commit thread hands work over. One other thread runs <see cref="Run"/>.</remarks>
internal sealed class SliceReclaim(IDisk disk, SliceCatalog catalog)
{
    /// <summary>The space of further holes waits for compaction.</summary>
    private const int HolesMax = 256 << 10;

    /// <summary>Freeing holds up the flushes of others, so the thread rests this many times as long as it has worked.</summary>
    private const int RestsPerWork = 2;

    /// <summary>With less of the disk free, space is worth more than latency, and the thread does not rest.</summary>
    private const double AmpleShare = 0.1;

    private static readonly TimeSpan TurnMin = TimeSpan.FromMilliseconds(2);

    private readonly ConcurrentQueue<SliceSegment> _deleted = new();
    private readonly ConcurrentQueue<(SliceSegment Segment, long Offset, long Bytes)> _holes = new();
    private readonly WakeUp _work = new();
    private readonly WakeUp _stop = new();
    private int _pending;
    private int _hasClosed;
    private volatile bool _isStopped;
    private volatile ExceptionDispatchInfo? _failure;

    public bool IsBusy => Volatile.Read(ref _pending) > 0;

    /// <summary>The space of a deleted segment is not back yet.</summary>
    public bool IsClosing => !_deleted.IsEmpty;

    /// <summary>The deleted segments that are still open.</summary>
    public int Closing => _deleted.Count;

    /// <summary>Takes over the catalog's use of a deleted segment. The disk gets its space back when the file is closed.</summary>
    public void Close(SliceSegment deleted)
    {
        _deleted.Enqueue(deleted);
        NoteWork();
    }

    /// <summary>The range counts as given back at once, so that compaction does not rewrite the segment for it.</summary>
    public void MakeHole(SliceSegment segment, long offset, long bytes)
    {
        if (Volatile.Read(ref _pending) >= HolesMax) return;

        segment.AddHeldBytes(-bytes);
        catalog.NoteChange(segment);
        _holes.Enqueue((segment, offset, bytes));
        NoteWork();
    }

    /// <summary>True when a deleted segment was closed since the last call.</summary>
    public bool TakeClosed() => Interlocked.Exchange(ref _hasClosed, 0) != 0;

    /// <exception cref="DiskException">The disk has failed in <see cref="Run"/>.</exception>
    public void ThrowIfFailed() => _failure?.Throw();

    /// <summary>Works until <see cref="Stop"/> or a failure.</summary>
    public void Run()
    {
        try
        {
            for (_work.Sleep(); !_isStopped; _work.Sleep())
            {
                while (!_isStopped && RunTurn()) { }
            }
        }
        catch (Exception e)
        {
            _failure = ExceptionDispatchInfo.Capture(e);
        }
    }

    public void Stop()
    {
        _isStopped = true;
        _stop.Wake();
        _work.Wake();
    }

    /// <summary>Closes the files that are left when <see cref="Run"/> has ended. Compaction frees what the holes left would have.</summary>
    public void CloseAll()
    {
        while (_deleted.TryDequeue(out var segment)) segment.EndUse();
    }

    /// <summary>Closes one segment or makes one hole. False when nothing more waits.</summary>
    public bool Step()
    {
        if (!IsBusy) return false;

        // Deleted segments come first: they free the most, and their holes are no longer needed.
        if (_deleted.TryPeek(out var deleted))
        {
            deleted.EndUse();
            _deleted.TryDequeue(out _);
            Volatile.Write(ref _hasClosed, 1);
        }
        else if (_holes.TryDequeue(out var hole))
        {
            Punch(hole.Segment, hole.Offset, hole.Bytes);
        }

        return Interlocked.Decrement(ref _pending) > 0;
    }

    private void Punch(SliceSegment segment, long offset, long bytes)
    {
        if (!segment.TryUse()) return;

        try
        {
            if (segment.File.TryRelease(offset, bytes)) return;

            segment.AddHeldBytes(bytes);
            catalog.NoteChange(segment);
        }
        finally
        {
            segment.EndUse();
        }
    }

    private bool RunTurn()
    {
        var began = Stopwatch.GetTimestamp();
        bool hasMore;
        do hasMore = Step();
        while (hasMore && Stopwatch.GetElapsedTime(began) < TurnMin);

        var worked = Stopwatch.GetElapsedTime(began);
        if (hasMore && disk.Space is var space && space.AvailableBytes > space.TotalBytes * AmpleShare) _stop.Sleep(worked * RestsPerWork);
        return hasMore;
    }

    private void NoteWork()
    {
        if (Interlocked.Increment(ref _pending) == 1) _work.Wake();
    }
}
