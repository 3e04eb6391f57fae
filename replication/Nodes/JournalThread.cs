using Gateway.Replication.Disks;
using Gateway.Replication.Journal;
using Gateway.Replication.Links;
using Gateway.Replication.Quorum;
using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Nodes;

/// <summary>
/// Runs one volume's <see cref="NodeCore"/>: takes all waiting requests, steps through them, flushes once, and only then sends the
/// replies (quorum-protocol.md I6). Standbys are answered after that.
/// </summary>
internal sealed class JournalThread
{
    /// <summary>The most requests that wait. Owners repeat those that are dropped.</summary>
    public const int QueuedRequestsMax = 4096;

    private const int BatchRequestsMax = 512;

    /// <summary>With more space than this, the space is read once in <see cref="FreeSpaceAge"/>, and not for each append.</summary>
    private const long AmpleBytes = 4L << 30;

    private static readonly TimeSpan FreeSpaceAge = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan StallAfter = TimeSpan.FromSeconds(10);

    private readonly NodeCore _core;
    private readonly JournalLog _log;
    private readonly IDisk _disk;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Action<Exception> _failed;
    private readonly Action _flushed;
    private readonly Action _retired;
    private readonly Action<bool> _guard;
    private readonly WorkQueue<JournalWork> _queue = new(QueuedRequestsMax);

    private readonly List<(NodeReply Reply, ulong RequestId, IJournalReplies Replies)> _replies = [];
    private readonly List<Action> _inspected = [];
    private readonly TailWaits _tails;
    private readonly Thread _thread;
    private long _flushStarted;
    private long _freeSpaceRead;
    private double _flushMicroseconds;
    private int _alarms;
    private bool _isRetired;
    private volatile bool _hasEnded;

    /// <param name="guard">See <see cref="HistoryGuard.Check"/>.</param>
    public JournalThread(
        NodeCore core, JournalLog log, IDisk disk, TimeProvider time, ILogger logger, Action flushed,
        Action retired, Action<bool> guard, Action<Exception> failed)
    {
        (_core, _log, _disk, _time, _logger) = (core, log, disk, time, logger);
        (_flushed, _retired, _guard, _failed) = (flushed, retired, guard, failed);
        _tails = new TailWaits(core);
        RefreshSpace();
        Snapshot = Publish();
        _thread = new Thread(Run) { IsBackground = true, Name = "journal" };
        _thread.Start();
    }

    public JournalSnapshot Snapshot { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>True when a flush has been running for more than 10 seconds (quorum-protocol.md §4.4).</summary>
    public bool IsStalled =>
        Volatile.Read(ref _flushStarted) is var started and not 0 && _time.GetElapsedTime(started) > StallAfter;

    /// <summary>Queues the work. A renewal is answered by the calling thread instead (quorum-protocol.md §5.4).</summary>
    public bool TryPost(in JournalWork work)
    {
        if (work.Request is not RenewRequest renewal) return _queue.TryPost(work with { ArrivedAt = Now() });
        if (_hasEnded || _core.Renew(renewal, Now()) is not { } reply) return false;

        work.Replies!.Reply(work.RequestId, reply);
        return true;
    }

    /// <summary>Runs a function on the journal thread. It may read the log and must be short.</summary>
    public async Task<TResult> InspectAsync<TResult>(Func<JournalLog, TResult> inspect, CancellationToken cancellation)
    {
        var done = new TaskCompletionSource<TResult>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var registration = cancellation.Register(() => done.TrySetCanceled(cancellation));
        var isOpen = await _queue.PostAsync(new JournalWork(null, 0, null, Inspect), cancellation);
        ObjectDisposedException.ThrowIf(!isOpen, this);
        return await done.Task;

        Action Inspect(JournalLog log)
        {
            var result = inspect(log);
            return () => done.TrySetResult(result);
        }
    }

    public void Stop()
    {
        _hasEnded = true;
        _queue.Close();
        if (Thread.CurrentThread != _thread) _thread.Join();
    }

    private void Run()
    {
        try
        {
            NoticeRetirement();
            while (_queue.Wait(_tails.UntilDue(Now()))) RunBatch();
            _guard(true);
        }
        catch (Exception e)
        {
            // The state of the log is unknown. So no reply is sent, the queue accepts nothing more, and the process ends.
            _hasEnded = true;
            _queue.Close();
            _failed(e);
        }
    }

    private void Step(in JournalWork work)
    {
        if (work.Request is TailRequest tail)
        {
            _tails.Add(tail, work.RequestId, work.Replies!, Now());
            return;
        }

        RefreshSpace();
        _replies.Add((_core.Step(work.Request!, Now(), work.ArrivedAt), work.RequestId, work.Replies!));
    }

    private void RunBatch()
    {
        var damagedBefore = _log.Damaged.Count;
        for (var i = 0; i < BatchRequestsMax && _queue.TryTake(out var work); i++)
        {
            if (work.Inspect is not null) _inspected.Add(work.Inspect(_log));
            else Step(work);
        }

        if (_log.Damaged.Count > damagedBefore) _core.NoticeDamage();
        Flush();
        _guard(false);
        foreach (var (reply, requestId, replies) in _replies) replies.Reply(requestId, reply);
        _replies.Clear();
        foreach (var complete in _inspected) complete();
        _inspected.Clear();
        _tails.Serve(Now());
        NoticeRetirement();
        if (_core.Alarms != _alarms) Log.Alarm(_logger, _alarms = _core.Alarms, _core.LastAlarm);
    }

    private void NoticeRetirement()
    {
        if (_isRetired || _core.State is not { Retired: true }) return;

        _isRetired = true;
        _retired();
    }

    private void Flush()
    {
        var started = _time.GetTimestamp();
        Volatile.Write(ref _flushStarted, started);
        var bytes = _core.Flush();
        Volatile.Write(ref _flushStarted, 0);
        if (bytes > 0)
        {
            var elapsed = _time.GetElapsedTime(started);
            _core.Stalled = elapsed > StallAfter;
            if (_core.Stalled) Log.SlowFlush(_logger, elapsed.TotalSeconds);
            _flushMicroseconds += (elapsed.TotalMicroseconds - _flushMicroseconds) / 16;
            _flushed();
        }

        Snapshot = Publish();
    }

    /// <summary>
    /// Updates the free space: the space in existing segments and in those that can still be made. So an entry is refused before a write
    /// can fail.
    /// </summary>
    private void RefreshSpace()
    {
        if (_core.Space.AvailableBytes > AmpleBytes && _time.GetElapsedTime(_freeSpaceRead) < FreeSpaceAge) return;

        _freeSpaceRead = _time.GetTimestamp();
        var disk = _disk.Space;
        _core.Space = new DiskSpace(disk.TotalBytes, _log.AppendableBytes(disk.AvailableBytes));
    }

    private long Now() => (long)(_time.GetTimestamp() * (1e9 / _time.TimestampFrequency));

    private JournalSnapshot Publish() => new()
    {
        State = _core.State,
        BaseIndex = _log.Base.Index,
        LastIndex = _log.LastIndex,
        CommitHint = _core.CommitHint,
        DamagedEntries = _log.Damaged.Count,
        DamageFound = _log.DamageFound,
        DamageRepaired = _log.DamageRepaired,
        FlushMicroseconds = (int)_flushMicroseconds,
    };
}
