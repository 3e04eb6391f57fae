using System.Diagnostics.CodeAnalysis;

namespace Gateway.Replication;

/// <summary>Work on its way to threads of its own, which sleep while there is none.</summary>
/// <remarks>
/// A poster wakes the thread itself, and the thread sleeps at once. A channel's reader that blocks is woken by way of the
/// thread pool and spins before it sleeps: with three journals on two cores that took a third of the processor's time.
/// Threading: any; one lock, held for a few instructions.
/// </remarks>
/// <param name="capacity">Items that may wait.</param>
internal sealed class WorkQueue<T>(int capacity)
{
    private readonly Lock _gate = new();
    private readonly Queue<T> _items = new();
    private readonly WakeUp _wakeUp = new();
    private TaskCompletionSource? _room;

    /// <summary>Sleeping threads that have not been woken.</summary>
    private int _sleepers;
    private bool _closed;
    private bool _isNudged;

    /// <summary>False when the queue is full or closed.</summary>
    public bool TryPost(T item)
    {
        int woken;
        lock (_gate)
        {
            if (_closed || _items.Count == capacity) return false;

            _items.Enqueue(item);
            woken = TakeSleeper();
        }

        Wake(woken);
        return true;
    }

    /// <summary>Waits for a free slot; false when the queue is closed.</summary>
    public async ValueTask<bool> PostAsync(T item, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        while (true)
        {
            if (TryPost(item)) return true;

            Task room;
            lock (_gate)
            {
                if (_closed) return false;
                if (_items.Count < capacity) continue;

                _room ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                room = _room.Task;
            }

            await room.WaitAsync(cancellation);
        }
    }

    /// <summary>Never blocks.</summary>
    public bool TryTake([MaybeNullWhen(false)] out T item)
    {
        TaskCompletionSource? room;
        lock (_gate)
        {
            if (!_items.TryDequeue(out item)) return false;

            (room, _room) = (_room, null);
        }

        room?.SetResult();
        return true;
    }

    /// <summary>Sleeps until there is something; false when the queue is closed and nothing is left.</summary>
    public bool Wait() => Wait(Timeout.InfiniteTimeSpan);

    /// <summary>Sleeps until there is an item or the time is over; false when the queue is closed and nothing is left.</summary>
    public bool Wait(TimeSpan longest)
    {
        while (true)
        {
            lock (_gate)
            {
                if (_items.Count > 0) return true;
                if (_closed) return false;
                if (_isNudged)
                {
                    _isNudged = false;
                    return true;
                }

                _sleepers++;
            }

            if (!_wakeUp.Sleep(longest) && !IsBeingWoken()) return true;
        }
    }

    /// <summary>Ends one wait without an item, now or later.</summary>
    public void Nudge()
    {
        int woken;
        lock (_gate)
        {
            _isNudged = true;
            woken = TakeSleeper();
        }

        Wake(woken);
    }

    /// <summary>Takes nothing more; what waits can still be taken.</summary>
    public void Close()
    {
        TaskCompletionSource? room;
        int woken;
        lock (_gate)
        {
            _closed = true;
            (room, _room) = (_room, null);
            (woken, _sleepers) = (_sleepers, 0);
        }

        Wake(woken);
        room?.SetResult();
    }

    // How many threads to wake, without the lock.
    private int TakeSleeper()
    {
        if (_sleepers == 0) return 0;

        _sleepers--;
        return 1;
    }

    private void Wake(int threads)
    {
        if (threads > 0) _wakeUp.Wake(threads);
    }

    // For a thread that timed out. If it was woken at the same moment, it consumes that wake-up, so no other thread gets it.
    private bool IsBeingWoken()
    {
        lock (_gate)
        {
            if (_sleepers > 0)
            {
                _sleepers--;
                return false;
            }
        }

        _wakeUp.Sleep();
        return true;
    }
}
