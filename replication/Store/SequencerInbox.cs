using System.Diagnostics;
using Gateway.Replication.Journal;

namespace Gateway.Replication.Store;

/// <summary>What waits for the sequencer: mutations of callers, and what the journal reports.</summary>
/// <remarks>One private lock; the sequencer empties the inbox in one step.</remarks>
/// <param name="replayBytesMax">See <see cref="VolumeStoreOptions.ReplayBytesMax"/>.</param>
internal sealed class SequencerInbox(long replayBytesMax, TimeProvider time) : IJournalListener, ICorked
{
    private readonly Lock _gate = new();
    private readonly WakeUp _wakeUp = new();
    private readonly Burst _burst = new(time);
    private readonly List<TaskCompletionSource> _roomWaiters = [];
    private List<PendingMutation> _mutations = [];
    private List<JournalEntry> _committed = [];
    private long _unappliedBytes;
    private int _waitingTicks;
    private bool _sleeping;
    private bool _tick;
    private bool _lease;
    private bool _closed;
    private JournalStop? _stop;

    /// <summary>The ticks since the sequencer last emptied the inbox.</summary>
    public int WaitingTicks => Volatile.Read(ref _waitingTicks);

    /// <summary>False when the sequencer has stopped.</summary>
    public bool TryPost(PendingMutation mutation)
    {
        bool wakes;
        lock (_gate)
        {
            if (_closed) return false;
            _mutations.Add(mutation);

            // Requests that arrive together become one entry. Otherwise the first would get a flush of its own.
            wakes = (!Cork.TryHold(this) || _burst.TryBegin(_mutations.Count)) && TakeSleeper();
        }

        if (wakes) _wakeUp.Wake();
        return true;
    }

    public void Committed(JournalEntry entry)
    {
        bool wakes;
        lock (_gate)
        {
            _committed.Add(entry);
            _unappliedBytes += entry.Payload.Length;
            wakes = TakeSleeper();
        }

        if (wakes) _wakeUp.Wake();
    }

    public void Uncork()
    {
        bool wakes;
        lock (_gate)
        {
            _burst.End();
            wakes = !IsEmpty && TakeSleeper();
        }

        if (wakes) _wakeUp.Wake();
    }

    public void PostTick()
    {
        lock (_gate) _waitingTicks++;
        Raise(ref _tick);
    }

    public void PostLease() => Raise(ref _lease);

    /// <summary>The first reason counts.</summary>
    public void Stopped(JournalStop reason)
    {
        bool wakes;
        lock (_gate)
        {
            _stop ??= reason;
            wakes = TakeSleeper();
        }

        if (wakes) _wakeUp.Wake();
    }

    /// <summary>Takes everything. With <paramref name="wait"/> it first waits until there is something.</summary>
    public void Take(bool wait, SequencerTurn turn)
    {
        turn.Clear();
        if (wait) SleepWhileEmpty();
        lock (_gate)
        {
            (turn.Mutations, _mutations) = (_mutations, turn.Mutations);
            (turn.Committed, _committed) = (_committed, turn.Committed);
            turn.Tick = _tick;
            turn.Lease = _lease;
            turn.Stop = _stop;
            turn.IsInBurst = _burst.GoesOn;
            _burst.IsExpected = false;
            _waitingTicks = 0;
            _tick = false;
            _lease = false;
        }
    }

    /// <summary>Waits until there is something. It sleeps only after polling for so long. Returns the time that it has waited.</summary>
    public TimeSpan Poll(TimeSpan longest)
    {
        var began = Stopwatch.GetTimestamp();
        PollWhileEmpty(static wait => Stopwatch.GetElapsedTime(wait.began) < wait.longest, (began, longest));
        SleepWhileEmpty();
        return Stopwatch.GetElapsedTime(began);
    }

    /// <summary>Lets a <see cref="Burst"/> end the next wait before its cork is removed.</summary>
    public void ExpectBurst()
    {
        lock (_gate) _burst.IsExpected = true;
    }

    /// <summary>Polls until there is something, or the burst has ended.</summary>
    public void PollBurst() => PollWhileEmpty(static burst => burst.GoesOn, _burst);

    /// <summary>To be called when committed entries of this size have been applied.</summary>
    public void Applied(long bytes)
    {
        List<TaskCompletionSource>? ready = null;
        lock (_gate)
        {
            _unappliedBytes -= bytes;
            if (_unappliedBytes < replayBytesMax && _roomWaiters.Count > 0)
            {
                ready = [.. _roomWaiters];
                _roomWaiters.Clear();
            }
        }

        foreach (var waiter in ready ?? []) waiter.TrySetResult();
    }

    public ValueTask WaitForRoomAsync(CancellationToken cancellation)
    {
        lock (_gate)
        {
            if (_closed || _unappliedBytes < replayBytesMax) return ValueTask.CompletedTask;
            var waiter = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _roomWaiters.Add(waiter);
            return new ValueTask(waiter.Task.WaitAsync(cancellation));
        }
    }

    /// <summary>Refuses mutations from now on, and returns the last ones.</summary>
    public void Close(SequencerTurn turn)
    {
        lock (_gate) _closed = true;
        Take(wait: false, turn);
        Applied(long.MaxValue / 2);
    }

    private void Raise(ref bool flag)
    {
        bool wakes;
        lock (_gate)
        {
            flag = true;
            wakes = TakeSleeper();
        }

        if (wakes) _wakeUp.Wake();
    }

    // The state is passed in so that no closure is allocated for each wait.
    private void PollWhileEmpty<TState>(Func<TState, bool> goesOn, TState state)
    {
        while (true)
        {
            lock (_gate)
            {
                if (!IsEmpty || !goesOn(state)) return;
            }

            Thread.Yield();
        }
    }

    private void SleepWhileEmpty()
    {
        while (true)
        {
            lock (_gate)
            {
                if (!IsEmpty) return;
                _sleeping = true;
            }

            _wakeUp.Sleep();
        }
    }

    private bool IsEmpty => _mutations.Count == 0 && _committed.Count == 0 && !_tick && !_lease && _stop is null;

    // Under the lock: true for the one caller that is to wake the sequencer.
    private bool TakeSleeper()
    {
        var sleeps = _sleeping;
        _sleeping = false;
        return sleeps;
    }
}

/// <summary>What the sequencer took from its inbox at once.</summary>
internal sealed class SequencerTurn
{
    public List<PendingMutation> Mutations { get; set; } = [];

    public List<JournalEntry> Committed { get; set; } = [];

    public bool Tick { get; set; }

    public bool Lease { get; set; }

    public JournalStop? Stop { get; set; }

    /// <summary>More mutations are about to come, which belong into the same entry.</summary>
    public bool IsInBurst { get; set; }

    public void Clear()
    {
        Mutations.Clear();
        Committed.Clear();
    }
}
