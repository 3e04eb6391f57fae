using System.Diagnostics.CodeAnalysis;
using Gateway.Cluster.Reports;
using Gateway.Replication.Backups;
using Gateway.Replication.Control;

namespace Gateway.Cluster.Backups;

/// <summary>Sends one volume to one backup for as long as this gateway serves it. After a failure it begins with a new writer.</summary>
/// <remarks>Has its own loop. Any thread may call it.</remarks>
internal sealed class BackupRun : IAsyncDisposable
{
    private static readonly TimeSpan RetryMin = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RetryMax = TimeSpan.FromMinutes(5);

    /// <summary>How often the control plane is told the age of the backup.</summary>
    private static readonly TimeSpan RecordPeriod = TimeSpan.FromMinutes(10);

    private readonly BackupTask _task;
    private readonly BackgroundLoop _loop;
    private readonly CheckSchedule _checks;
    private readonly RestorePin _pin;
    private readonly FullTarget _full;
    private readonly List<(DateTimeOffset At, TaskCompletionSource Done)> _syncs = [];

    /// <summary>Also ends the requests that come too late.</summary>
    [SuppressMessage("Usage", "CA2213", Justification = "It has no timer, and late requests still need its token.")]
    private readonly CancellationTokenSource _ended = new();

    private volatile BackupProgress _progress;
    private IBackupTarget? _target;
    private BackupSession? _session;
    private TimeSpan _retry = RetryMin;
    private DateTimeOffset? _recorded;
    private BackupException? _end;

    /// <summary>The damaged objects that the last check has found.</summary>
    private IReadOnlyList<ObjectId> _reported = [];

    public BackupRun(BackupTask task)
    {
        (_task, _progress) = (task, new BackupProgress { Volume = task.Volume });
        _loop = new BackgroundLoop($"back up volume {task.Volume} to {task.Entry.Name}", task.Site.Loops, task.Site.Logger)
        {
            RetryMax = RetryMax,
            IsExpected = error => error is Replication.Rows.LmdbException or Replication.Disks.DiskException,
        };
        _checks = new CheckSchedule(task, _loop.Wake);
        _pin = new RestorePin(task);
        _full = new FullTarget(_checks, task.Site.Time);
        _loop.Start(stop => Task.Run(() => StepAsync(stop), stop));
    }

    public BackupTask Work => _task;

    public BackupProgress Progress => _progress;

    /// <summary>Completes when a whole point has all that was acknowledged before the call, or with the next failure.</summary>
    public Task SyncAsync()
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_syncs) _syncs.Add((_task.Site.Time.GetUtcNow(), done));
        _loop.Wake();
        return done.Task.WaitAsync(_ended.Token);
    }

    public Task<CheckOutcome> CheckAsync(CheckDepth depth)
    {
        var checking = _checks.Request(depth);
        _loop.Wake();
        return checking.WaitAsync(_ended.Token);
    }

    public async ValueTask DisposeAsync()
    {
        await _loop.DisposeAsync();
        await _checks.DisposeAsync();
        await _ended.CancelAsync();
        _session?.Dispose();
        (_target as IDisposable)?.Dispose();
    }

    private async Task<TimeSpan> StepAsync(CancellationToken stop)
    {
        try
        {
            if (_end is not null) throw _end;
            var pause = await _task.Site.Memory.WriteAsync(_task.Entry.Id, memory => SendAsync(memory, stop), stop);
            _retry = RetryMin;
            return pause;
        }
        catch (Exception error) when (!stop.IsCancellationRequested)
        {
            if (TryMakeRoom(error)) return TimeSpan.Zero;
            Fail(FullTarget.Explain(error, _session?.Writer, _task.Entry.Name));

            // A disk that is away is an alert only when the backup is late.
            if (error is not BackupException known) throw;
            if (known.Fault == BackupFault.Superseded) _end = known;
            (var pause, _retry) = (_retry, _retry * 2 < RetryMax ? _retry * 2 : RetryMax);
            return _end is null ? pause : Timeout.InfiniteTimeSpan;
        }
    }

    private async Task<TimeSpan> SendAsync(WriterMemory memory, CancellationToken stop)
    {
        var (time, began) = (_task.Site.Time, _task.Site.Time.GetTimestamp());
        var writer = (_session ??= await StartAsync(stop)).Writer;
        writer.Memory = memory;
        var isDaily = await NoteCheckAsync(writer) | NoteLocks(writer) | await _checks.TryBeginAsync(_session, stop);
        bool isAwaited;
        lock (_syncs) isAwaited = _syncs.Exists(sync => !(writer.Tip?.Time >= sync.At));
        var hasMore = await _full.StepAsync(writer, isDaily ? StepMode.Daily : isAwaited ? StepMode.Latest : StepMode.Usual, stop);
        await _pin.TryReleaseAsync(writer, stop);
        await PublishAsync(writer, stop);

        // A check that was asked for had to wait for the first point of a chain.
        if (!isDaily && await _checks.TryBeginAsync(_session, stop)) return TimeSpan.Zero;
        lock (_syncs) isAwaited = _syncs.Count > 0;
        var left = isAwaited ? RetryMin : _task.Options.Period - time.GetElapsedTime(began);
        return hasMore ? TimeSpan.Zero : left > RetryMin ? left : RetryMin;
    }

    private async Task<BackupSession> StartAsync(CancellationToken stop)
    {
        var site = _task.Site;
        _target ??= _task.Entry.Place.Unseal(site.Seal).Open(_task.Entry.LockFor(), site.Time);
        if (_progress.CompleteAt is null)
        {
            _recorded = (await BackedUpRecord.In(site.Control, _task.Entry.Id, _task.VolumeId).FindAsync(stop))?.CompleteAt;
            _progress = _progress with { CompleteAt = _recorded };
        }

        return await BackupSession.StartAsync(_task, _target, await _pin.FindAsync(stop), stop);
    }

    // True if a check has ended, whose result is to be in the next point.
    private async Task<bool> NoteCheckAsync(BackupWriter writer)
    {
        if (_checks.TakeEnded() is not { } ended) return false;
        try
        {
            var outcome = await ended;
            writer.Upkeep = outcome.Times;
            writer.NoteDamage(outcome.Damaged);

            // What nothing can repair would otherwise keep the alert on until its chain expires, and so hide new damage.
            var news = outcome.Damaged.Except(outcome.Earlier.Intersect(_reported)).ToList();
            _reported = outcome.Damaged;
            _progress = _progress with
            {
                DamagedObjects = news.Count,
                KnownDamagedObjects = outcome.Damaged.Count - news.Count,
                CheckProblem = null,
            };
            if (news is [var first, ..]) Log.BackupDamaged(_task.Site.Logger, _task.Entry.Name, _task.Volume, news.Count, $"{first}");
            return true;
        }
        catch (Exception error)
        {
            _progress = _progress with { CheckProblem = error.Message };
            throw;
        }
    }

    // True if a check has renewed the locks, which is to be in the next point.
    private bool NoteLocks(BackupWriter writer)
    {
        if (_checks.LockedUntil is not { } until || writer.Upkeep.LockedUntil >= until) return false;
        writer.Upkeep = writer.Upkeep with { LockedUntil = until };
        return true;
    }

    private async Task PublishAsync(BackupWriter writer, CancellationToken stop)
    {
        var (before, complete, content) = (_progress, writer.CompleteAt, writer.Tip?.Content ?? default);
        _progress = before with
        {
            CompleteAt = complete,
            UnsentBytes = content.UnsentBytes(),
            LostBytes = content.LostBytes,
            LeftOutDirectories = _task.CountLeftOut(),
            CheckedAt = writer.Upkeep.Checked,
            AreLocksPending = BackupLocks.ArePending(writer.Upkeep, _task.Entry, _task.Site.Time.GetUtcNow()),
            Problem = null,
            IsFull = false,
        };
        if (complete is not { } at) return;
        if (before.CompleteAt is null || before.Problem is not null)
            Log.BackupComplete(_task.Site.Logger, _task.Entry.Name, _task.Volume, at);
        bool isAwaited;
        lock (_syncs) isAwaited = _syncs.Exists(sync => sync.At <= at);
        if (isAwaited || _recorded is not { } recorded || (at - recorded).Duration() >= RecordPeriod) await RecordAsync(at, stop);

        // A time in the future is that of an earlier point, from a clock that was wrong.
        if (at <= _task.Site.Time.GetUtcNow()) EndSyncs(asked => asked <= at, done => done.TrySetResult());
    }

    private async Task RecordAsync(DateTimeOffset at, CancellationToken stop)
    {
        try
        {
            await BackedUpRecord.In(_task.Site.Control, _task.Entry.Id, _task.VolumeId).ChangeAsync(_ => new BackedUpRecord(at), stop);
            _recorded = at;
        }
        catch (ControlPlaneException)
        {
            // The backup needs no control plane, which has its own alert. The next step tries again.
        }
    }

    private bool TryMakeRoom(Exception error)
    {
        bool isAwaited;
        lock (_syncs) isAwaited = _syncs.Count > 0;
        if (!_full.TryPlan(error, isAwaited)) return false;
        _session?.Dispose();
        _session = null;
        return true;
    }

    private void Fail(Exception error)
    {
        // If no writer can start, that is the whole problem.
        if (_session is null) _progress = _progress with { CheckProblem = null };
        _session?.Dispose();
        _session = null;

        // It knows the marker that it has seen first, which may be that of another disk.
        if (_target is DirectoryTarget) _target = null;
        if (error is BackupException && error.Message != _progress.Problem)
            Log.BackupFails(_task.Site.Logger, _task.Volume, _task.Entry.Name, error.Message);
        _progress = _progress with { Problem = error.Message, IsSuperseded = error is BackupException { Fault: BackupFault.Superseded } };
        _progress = _progress with { IsFull = error is BackupException { Fault: BackupFault.Full } };
        _checks.Refuse(error);
        EndSyncs(_ => true, done => done.TrySetException(error));
    }

    private void EndSyncs(Predicate<DateTimeOffset> isEnded, Action<TaskCompletionSource> end)
    {
        lock (_syncs)
        {
            foreach (var sync in _syncs.FindAll(sync => isEnded(sync.At))) end(sync.Done);
            _syncs.RemoveAll(sync => sync.Done.Task.IsCompleted);
        }
    }
}
