using Gateway.Replication.Backups;

namespace Gateway.Cluster.Backups;

/// <summary>Runs the checks of one volume's backup beside its writer, one at a time: daily, and when somebody asks.</summary>
/// <remarks>Only the loop of the writer calls it, but any thread may <see cref="Request"/>.</remarks>
/// <param name="wake">Called when a check has renewed the locks, and when it has ended.</param>
internal sealed class CheckSchedule(BackupTask task, Action wake) : IAsyncDisposable
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromHours(1);

    private readonly CancellationTokenSource _stop = new();
    private readonly Lock _gate = new();
    private readonly List<(CheckDepth Depth, TaskCompletionSource<CheckOutcome> Done)> _requests = [];
    private (Task<CheckOutcome> Work, List<TaskCompletionSource<CheckOutcome>> Waiters)? _running;
    private long? _begunAt;
    private DateTimeOffset? _lockedUntil;

    /// <summary>The end of the locks that a check has last renewed, also one that has failed since; null if none has.</summary>
    public DateTimeOffset? LockedUntil
    {
        get
        {
            lock (_gate) return _lockedUntil;
        }
    }

    public Task<CheckOutcome> Request(CheckDepth depth)
    {
        var done = new TaskCompletionSource<CheckOutcome>(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_gate) _requests.Add((depth, done));
        return done.Task;
    }

    /// <summary>Ends the requests that no check has taken.</summary>
    public void Refuse(Exception error)
    {
        foreach (var (_, done) in TakeRequests()) done.TrySetException(error);
    }

    /// <summary>Begins a check if one is due and possible. True if it has.</summary>
    public async Task<bool> TryBeginAsync(BackupSession session, CancellationToken cancellation)
    {
        if (_running is not null || !IsDue(session.Writer) || await TakeInventoryAsync(session.Writer, cancellation) is not { } inventory)
            return false;
        var requests = TakeRequests();
        var depth = requests.Select(request => request.Depth).DefaultIfEmpty().Max();
        var check = new BackupCheck(session.Backup, task, NoteLocks);
        var work = Task.Run(() => check.RunAsync(inventory, depth, _stop.Token), CancellationToken.None);
        (_running, _begunAt) = ((work, requests.ConvertAll(request => request.Done)), task.Site.Time.GetTimestamp());
        var waiters = _running.Value.Waiters;
        _ = work.ContinueWith(
            ended =>
            {
                waiters.ForEach(waiter => waiter.TrySetFromTask(ended));
                wake();
            },
            TaskScheduler.Default);
        return true;
    }

    /// <summary>Only deletes what has expired. It does nothing beside a check, which would take that for damage.</summary>
    public async Task CleanAsync(BackupWriter writer, CancellationToken cancellation)
    {
        if (_running is null && await TakeInventoryAsync(writer, cancellation) is { } inventory)
            await inventory.CleanAsync(renewsLocks: false, cancellation);
    }

    /// <summary>A check that has ended since the last call; null if there is none.</summary>
    public Task<CheckOutcome>? TakeEnded()
    {
        if (_running is not { Work: { IsCompleted: true } work }) return null;
        _running = null;
        return work;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        if (_running is { } running) await ((Task)running.Work).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach (var (_, done) in TakeRequests()) done.TrySetCanceled(_stop.Token);
        _stop.Dispose();
    }

    private async Task<BackupInventory?> TakeInventoryAsync(BackupWriter writer, CancellationToken cancellation)
    {
        var inventory = await writer.TakeInventoryAsync(cancellation);
        inventory?.IsRead = task.IsRestoredFrom;
        return inventory;
    }

    private void NoteLocks(DateTimeOffset until)
    {
        lock (_gate) _lockedUntil = until;
        wake();
    }

    private bool IsDue(BackupWriter writer)
    {
        lock (_gate)
        {
            if (_requests.Count > 0) return true;
        }

        if (writer.Tip is not { } tip || _begunAt is { } at && task.Site.Time.GetElapsedTime(at) < RetryAfter) return false;
        var now = task.Site.Time.GetUtcNow();
        return BackupCheck.IsDue(writer.Upkeep.Checked ?? tip.Chain.Began, BackupCheck.Period, now)
            || tip.Content.IsWhole() && BackupLocks.AreDue(writer.Upkeep, task.Entry, now);
    }

    private List<(CheckDepth Depth, TaskCompletionSource<CheckOutcome> Done)> TakeRequests()
    {
        lock (_gate)
        {
            var requests = _requests.ToList();
            _requests.Clear();
            return requests;
        }
    }
}
