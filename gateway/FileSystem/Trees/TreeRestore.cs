using System.Diagnostics.CodeAnalysis;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Jobs;
using Gateway.FileSystem.Restores;
using Gateway.Replication.Backups;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Trees;

/// <summary>Restores files from history or from a backup, one restore at a time (ADR 31, ADR 71). Thread-safe.</summary>
[SuppressMessage("Usage", "CA2213", Justification = "The semaphore has no wait handle, and requests may outlive the tree.")]
internal sealed class TreeRestore : IAsyncDisposable
{
    /// <summary>How long snapshots wait for the changes of a user's restore.</summary>
    private static readonly TimeSpan SnapshotWait = TimeSpan.FromSeconds(5);

    /// <summary>Held while a snapshot is taken or deleted. A restore takes it after its turn, so snapshots do not queue.</summary>
    private readonly SemaphoreSlim _snapshots = new(1);

    /// <summary>The background work may resume a restore before the volume is fully open.</summary>
    private readonly TaskCompletionSource<Func<BackupOrigin, CancellationToken, Task<IBackedUpFiles>>> _reopen =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private readonly HistoryTrees _trees;
    private readonly TimeProvider _clock;
    private readonly JobQueue _queue;
    private RestoreResult? _resumed;
    private long _lastUndo;

    /// <summary>The restore that has the turn, while it lets snapshots go ahead.</summary>
    private RestoreJob? _yielding;

    public TreeRestore(HistoryTrees trees, TimeProvider clock)
    {
        (_trees, _clock) = (trees, clock);
        _queue = Tree.Jobs.AddQueue(JobKind.Restore, rows => RestoreJob.Find(rows) is { Fills: false } job ? new Work(this, job) : null);
    }

    private CancellationToken Stopping => Tree.Jobs.Stopping;

    private FileTree Tree => _trees.Present;

    private IVolumeStore Store => _trees.Store;

    private bool HasHistory => Tree.History!.IsKept;

    private long Now => _clock.GetUtcNow().ToUnixTimeSeconds();

    /// <summary>
    /// With Unavailable and an undo time, the restore has begun, and this gateway or the next one finishes it. Any other failure with an
    /// undo time has left it incomplete.
    /// </summary>
    /// <param name="cancellation">Has no effect once the restore has begun.</param>
    public async Task<RestoreResult> RunAsync(RestoreOrder order, CancellationToken cancellation)
    {
        if (order.IsDryRun) return (await PreviewAsync(order, cancellation)).Result;

        return await TakeTurnAsync(() => BeginAsync(order, cancellation), new RestoreResult(FileStatus.Unavailable), cancellation);
    }

    /// <summary>Copies into an existing directory that nobody uses yet, as a part of another job. That job repeats it if needed.</summary>
    /// <param name="begun">Gets the run, for its progress.</param>
    public Task<FileStatus> FillAsync(RestoreJob job, Action<RestoreRun> begun, CancellationToken cancellation) => TakeTurnAsync(
        async () =>
        {
            var begin = new RestoreJobMutation(job);
            var status = StoreStatus.Of(await Store.ExecuteAsync(begin, cancellation));
            if (status != FileStatus.Ok) return status;

            var run = new RestoreRun(Tree, Tree.Opens, begin.Begun!);
            begun(run);
            status = await run.ApplyAsync(cancellation);
            return status == FileStatus.Ok ? await EndFillAsync() : status;
        },
        FileStatus.Unavailable,
        cancellation);

    /// <summary>Says how to open the point of an interrupted restore, which waits until then. Call once.</summary>
    public void UseBackups(Func<BackupOrigin, CancellationToken, Task<IBackedUpFiles>> reopen) => _reopen.SetResult(reopen);

    /// <summary>The result of a resumed restore, returned once. Null if none has finished since the last call.</summary>
    public RestoreResult? TakeResumed() => Interlocked.Exchange(ref _resumed, null);

    /// <summary>
    /// Changes the snapshots while no restore runs, or beside a long one of a user (ADR 31). A snapshot is not taken in the second of an
    /// undo time, because that time would then mean the snapshot.
    /// </summary>
    /// <param name="deleted">Finds the snapshot that the change deletes. It stays until a restore from it has ended.</param>
    public async Task<T> ChangeSnapshotsAsync<T>(
        Func<Task<T>> change, T unavailable, Func<Snapshot?>? deleted = null, CancellationToken patience = default)
    {
        await _snapshots.WaitAsync(patience);
        try
        {
            Stopping.ThrowIfCancellationRequested();
            if (_yielding is { } running ? !IsSource(deleted?.Invoke(), running) : FindJob() is null) return await ChangeAsync();
        }
        catch (OperationCanceledException) when (Stopping.IsCancellationRequested)
        {
            return unavailable;
        }
        finally
        {
            _snapshots.Release();
        }

        return await TakeTurnAsync(ChangeAsync, unavailable, patience);

        async Task<T> ChangeAsync()
        {
            await PassAsync(_lastUndo, Stopping);
            return await change();
        }
    }

    /// <summary>For another change that history is to undo. The second shows everything before this call, and nothing after it.</summary>
    public Task<(FileStatus Status, long Second)> MarkUndoAsync(CancellationToken cancellation) => TakeTurnAsync(
        async () =>
        {
            var status = StoreStatus.Of(await Store.ExecuteAsync(new MomentMutation(), cancellation));
            await PassAsync(Now, cancellation);
            return (status, _lastUndo = Now);
        },
        (FileStatus.Unavailable, 0),
        cancellation);

    /// <summary>Waits for a change of the snapshots. Call after the jobs were stopped.</summary>
    public async ValueTask DisposeAsync()
    {
        await _snapshots.WaitAsync();
        _snapshots.Release();
    }

    private static bool IsSource(Snapshot? snapshot, RestoreJob job) =>
        snapshot is not null && PointInTime.Of(snapshot).Moment.Number == job.Moment.Number;

    private RestoreJob? FindJob()
    {
        using var rows = Store.OpenSnapshot();
        return RestoreJob.Find(rows);
    }

    private Task<T> TakeTurnAsync<T>(Func<Task<T>> work, T unavailable, CancellationToken cancellation) => _queue.InTurnAsync(
        async () =>
        {
            await _snapshots.WaitAsync(CancellationToken.None);
            try
            {
                return FindJob() is { Fills: true } && await EndFillAsync() != FileStatus.Ok ? unavailable : await work();
            }
            finally
            {
                _snapshots.Release();
            }
        },
        unavailable,
        cancellation);

    private async Task<FileStatus> EndFillAsync()
    {
        if (await Store.ExecuteAsync(new RestoreJobMutation(null)) != StoreOutcome.Ok) return FileStatus.Unavailable;

        await Tree.Mutations.EndAllUnnamedAsync();
        return FileStatus.Ok;
    }

    /// <summary>A walk of the restore that has the turn. That of a user or from a backup holds up snapshots only for a time.</summary>
    private async Task<FileStatus> WalkAsync(RestoreJob job, TimeSpan wait, Func<Task<FileStatus>> walk)
    {
        if (job is { Rights: null, Backup: null }) return await walk();

        using var limit = new CancellationTokenSource(wait, _clock);
        var walking = Task.Run(walk);
        await ((Task)walking).WaitAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _yielding = job;
        _snapshots.Release();
        try
        {
            return await walking;
        }
        finally
        {
            await _snapshots.WaitAsync();
            _yielding = null;
        }
    }

    private async Task<(RestoreResult Result, RestoreJob? Job, InodeId? Replaced)> PreviewAsync(
        RestoreOrder order, CancellationToken cancellation)
    {
        var (result, job, replaced) = await RestoreLookup.FindAsync(_trees, order, _clock, cancellation);
        if (job is null || (order.IsByRoot && !order.IsDryRun)) return (result, job, replaced);

        // Buffered writes count as changes.
        var (status, run) = (await Tree.FlushAsync(), new RestoreRun(Tree, Tree.Opens, job, order.Backup));
        if (status == FileStatus.Ok) status = await (order.IsDryRun ? CompareAsync() : WalkAsync(job, TimeSpan.Zero, CompareAsync));
        return (result with { Status = status, Changes = run.Changes }, status == FileStatus.Ok ? job : null, replaced);

        Task<FileStatus> CompareAsync() => run.PreviewAsync(cancellation);
    }

    private async Task<RestoreResult> BeginAsync(RestoreOrder order, CancellationToken cancellation)
    {
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellation, Stopping);
        var (result, job, replaced) = await PreviewAsync(order, linked.Token);
        if (job is null) return result;

        // The undo time is the next second. It shows all that clients have written, including their cached writes.
        if (replaced is { } top) await new RestoredOpens(Tree.Opens).CollectWritesAsync(top, linked.Token);
        var flushed = await Tree.FlushAsync();
        if (flushed == FileStatus.Ok) flushed = StoreStatus.Of(await Store.ExecuteAsync(new MomentMutation(), linked.Token));
        if (flushed != FileStatus.Ok) return result with { Status = flushed };
        await PassAsync(Now, linked.Token);

        var work = new Work(this, job with { Undo = _lastUndo = Now }, result, order.Tag) { Backup = order.Backup };
        await Tree.Jobs.RunAsync(work);
        return work.Result;
    }

    /// <summary>Waits until the given second has passed. Timers count whole milliseconds, so one may fire too early.</summary>
    private async Task PassAsync(long second, CancellationToken cancellation)
    {
        for (var now = _clock.GetUtcNow(); now.ToUnixTimeSeconds() == second; now = _clock.GetUtcNow())
        {
            var rest = TimeSpan.FromTicks(TimeSpan.TicksPerSecond - now.Ticks % TimeSpan.TicksPerSecond);
            await Task.Delay(TimeSpan.FromMilliseconds(Math.Ceiling(rest.TotalMilliseconds)), _clock, cancellation);
        }
    }

    /// <param name="found">Null for a restore that was read from its row.</param>
    private sealed class Work(TreeRestore owner, RestoreJob job, RestoreResult? found = null, string? tag = null)
        : Job(new JobRecord(JobKind.Restore, job.Undo, job.Path)
        {
            Tag = tag,
            Undo = job.Backup is null || job.IsCopy || found?.Replaces == false || owner.HasHistory ? job.Undo : 0,
            Detail = new RestoreSummary(job.Second, found?.Replaces ?? !job.IsCopy, job.KeepsPermissions)
            {
                Point = job.Backup?.Point.ToShortString(),
            }.ToJson(),
        })
    {
        private readonly RestoreJobMutation _begin = new(job);
        private RestoreRun? _run;
        private bool _hasRun;

        public RestoreResult Result { get; private set; } = found ?? new(FileStatus.Ok) { Path = job.Path, Second = job.Second };

        /// <summary>Null if the job opens its backup itself, or has none.</summary>
        public IBackedUpFiles? Backup { private get; init; }

        public override bool NeedsSpace => !IsResumed;

        public override (long Done, long Total) Progress => _run?.Progress ?? default;

        public override string Detail => (RestoreSummary.Of(Record) with
        {
            Files = _run?.Changes.Files ?? 0,
            Absent = _run?.Changes.Absent ?? 0,
            Dropped = _run?.Changes.Dropped ?? 0,
        }).ToJson();

        private bool IsResumed { get; } = found is null;

        private RestoreJob Order { get; set; } = job;

        public override bool Begin(MutationContext rows)
        {
            if (RestoreJob.Find(rows) is { } stored) return IsResumed && stored.Undo == Order.Undo;
            if (!IsResumed) _begin.Execute(rows);
            Order = _begin.Begun ?? Order;
            return _begin.Begun is not null;
        }

        public override Task<FileStatus> RunAsync(CancellationToken cancellation)
        {
            (owner._lastUndo, _hasRun) = (Order.Undo, true);
            return owner.WalkAsync(Order, SnapshotWait, () => Order.Backup is { } origin ? CopyAsync(origin) : ApplyAsync(null));

            Task<FileStatus> ApplyAsync(IBackedUpFiles? backup) =>
                (_run = new RestoreRun(owner.Tree, owner.Tree.Opens, Order, backup)).ApplyAsync(cancellation);

            async Task<FileStatus> CopyAsync(BackupOrigin origin)
            {
                try
                {
                    var reopen = Backup is null ? await owner._reopen.Task.WaitAsync(cancellation) : null;
                    await using var reopened = reopen is null ? null : await reopen(origin, cancellation);
                    return await ApplyAsync(Backup ?? reopened);
                }
                catch (Exception error) when (error is BackupException or InvalidDataException)
                {
                    Result = Result with { Problem = $"the backup cannot be read: {error.Message}" };
                    return FileStatus.InputOutput;
                }
            }
        }

        public override string Explain(FileStatus failure) => Result.Problem ?? base.Explain(failure);

        public override void End(MutationContext rows) => new RestoreJobMutation(null).Execute(rows);

        public override async Task FinishAsync(FileStatus outcome)
        {
            Result = Result with { Status = outcome, Undo = Record.Id == 0 ? 0 : Order.Undo, Changes = _run?.Changes ?? Result.Changes };
            Result = Result with { CanBeUndone = Record is { Id: not 0, Undo: not 0 } };
            if (!_hasRun || outcome == FileStatus.Unavailable) return;

            // A file that was being copied, or is damaged in the backup, has got no name.
            if (outcome != FileStatus.Ok || Order.Backup is not null) await owner.Tree.Mutations.EndAllUnnamedAsync();
            if (IsResumed) owner._resumed = Result with { Replaces = RestoreSummary.Of(Record).Replaces };
        }
    }
}
