using System.Diagnostics.CodeAnalysis;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Restores;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Trees;

/// <summary>Restores files from history, one restore at a time (ADR 31). Thread-safe.</summary>
[SuppressMessage("Usage", "CA2213", Justification = "None has a timer or a wait handle, and requests may outlive the tree.")]
internal sealed class TreeRestore(HistoryTrees trees, TimeProvider clock) : IAsyncDisposable
{
    /// <summary>How long snapshots wait for the changes of a user's restore.</summary>
    private static readonly TimeSpan SnapshotWait = TimeSpan.FromSeconds(5);

    /// <summary>Held during a restore.</summary>
    private readonly SemaphoreSlim _turn = new(1);

    /// <summary>Held while a snapshot is taken or deleted. A restore takes it after its turn, so snapshots do not queue.</summary>
    private readonly SemaphoreSlim _snapshots = new(1);

    private readonly CancellationTokenSource _stopping = new();
    private RestoreResult? _resumed;
    private long _lastUndo;

    /// <summary>The restore that has the turn, while it lets snapshots go ahead.</summary>
    private RestoreJob? _yielding;

    private FileTree Tree => trees.Present;

    private IVolumeStore Store => trees.Store;

    private long Now => clock.GetUtcNow().ToUnixTimeSeconds();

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

    /// <summary>Copies into an existing directory that nobody uses yet. There is nothing to undo, so the job has no undo time.</summary>
    public Task<FileStatus> FillAsync(RestoreJob job) => TakeTurnAsync(
        async () =>
        {
            var begin = new RestoreJobMutation(job) { Fills = true };
            var status = StoreStatus.Of(await Store.ExecuteAsync(begin));
            return status == FileStatus.Ok ? (await FinishAsync(begin.Begun!, new RestoreResult(status))).Status : status;
        },
        FileStatus.Unavailable,
        CancellationToken.None);

    /// <summary>Finishes an interrupted restore. Called by the background work.</summary>
    public Task ResumeAsync() =>
        _turn.CurrentCount == 0 || FindJob() is null ? Task.CompletedTask : TakeTurnAsync(() => Task.FromResult(true), false, default);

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
            _stopping.Token.ThrowIfCancellationRequested();
            if (_yielding is { } running ? !IsSource(deleted?.Invoke(), running) : FindJob() is null) return await ChangeAsync();
        }
        catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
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
            await PassAsync(_lastUndo, _stopping.Token);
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

    /// <summary>A running restore stops after its current mutation, and keeps its row.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        foreach (var held in (SemaphoreSlim[])[_turn, _snapshots])
        {
            await held.WaitAsync();
            held.Release();
        }
    }

    private static bool IsSource(Snapshot? snapshot, RestoreJob job) =>
        snapshot is not null && PointInTime.Of(snapshot).Moment.Number == job.Moment.Number;

    private RestoreJob? FindJob()
    {
        using var rows = Store.OpenSnapshot();
        return RestoreJob.Find(rows);
    }

    private async Task<T> TakeTurnAsync<T>(Func<Task<T>> work, T unavailable, CancellationToken cancellation)
    {
        await _turn.WaitAsync(cancellation);
        await _snapshots.WaitAsync(CancellationToken.None);
        try
        {
            _stopping.Token.ThrowIfCancellationRequested();
            if (FindJob() is { } job)
            {
                var result = await FinishAsync(job, new RestoreResult(FileStatus.Ok) { Path = job.Path, Second = job.Second });
                if (result.Status == FileStatus.Unavailable) return unavailable;
                if (job.Undo != 0) _resumed = result;
            }

            return await work();
        }
        catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
        {
            return unavailable;
        }
        finally
        {
            _snapshots.Release();
            _turn.Release();
        }
    }

    /// <summary>A walk of the restore that has the turn. That of a user keeps snapshots waiting for the given time only.</summary>
    private async Task<FileStatus> WalkAsync(RestoreJob job, TimeSpan wait, Func<Task<FileStatus>> walk)
    {
        if (job.Rights is null) return await walk();

        using var limit = new CancellationTokenSource(wait, clock);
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
        var (result, job, replaced) = await RestoreLookup.FindAsync(trees, order, clock, cancellation);
        if (job is null || (order.IsByRoot && !order.IsDryRun)) return (result, job, replaced);

        // Buffered writes count as changes.
        var (status, run) = (await Tree.FlushAsync(), new RestoreRun(Tree, Tree.Opens, job));
        if (status == FileStatus.Ok) status = await (order.IsDryRun ? CompareAsync() : WalkAsync(job, TimeSpan.Zero, CompareAsync));
        return (result with { Status = status, Changes = run.Changes }, status == FileStatus.Ok ? job : null, replaced);

        Task<FileStatus> CompareAsync() => run.PreviewAsync(cancellation);
    }

    private async Task<RestoreResult> BeginAsync(RestoreOrder order, CancellationToken cancellation)
    {
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellation, _stopping.Token);
        var (result, job, replaced) = await PreviewAsync(order, linked.Token);
        if (job is null) return result;

        // The undo time is the next second. It shows all that clients have written, including their cached writes.
        if (replaced is { } top) await new RestoredOpens(Tree.Opens).CollectWritesAsync(top, linked.Token);
        var flushed = await Tree.FlushAsync();
        if (flushed == FileStatus.Ok) flushed = StoreStatus.Of(await Store.ExecuteAsync(new MomentMutation(), linked.Token));
        if (flushed != FileStatus.Ok) return result with { Status = flushed };
        await PassAsync(Now, linked.Token);

        var begin = new RestoreJobMutation(job with { Undo = _lastUndo = Now });
        var status = StoreStatus.Of(await Store.ExecuteAsync(begin, CancellationToken.None));
        if (status != FileStatus.Ok) return result with { Status = status, Undo = begin.Begun?.Undo ?? 0 };
        return begin.Begun is { } begun ? await FinishAsync(begun, result) : result with { Status = FileStatus.Exists };
    }

    private async Task<RestoreResult> FinishAsync(RestoreJob job, RestoreResult result)
    {
        var (status, run) = (FileStatus.Unavailable, new RestoreRun(Tree, Tree.Opens, job));
        if (job.Undo != 0) _lastUndo = job.Undo;
        try
        {
            status = await WalkAsync(job, SnapshotWait, () => run.ApplyAsync(_stopping.Token));
        }
        catch (OperationCanceledException)
        {
            // The volume is being closed. Its next owner continues.
        }

        // A restore that has failed must not be resumed later: it would undo what users have written since.
        if (status != FileStatus.Unavailable && await Store.ExecuteAsync(new RestoreJobMutation(null)) != StoreOutcome.Ok)
            status = FileStatus.Unavailable;
        if (status is not (FileStatus.Ok or FileStatus.Unavailable)) await Tree.Mutations.EndAllUnnamedAsync();
        return result with { Status = status, Undo = job.Undo, Changes = run.Changes };
    }

    /// <summary>Waits until the given second has passed. Timers count whole milliseconds, so one may fire too early.</summary>
    private async Task PassAsync(long second, CancellationToken cancellation)
    {
        for (var now = clock.GetUtcNow(); now.ToUnixTimeSeconds() == second; now = clock.GetUtcNow())
        {
            var rest = TimeSpan.FromTicks(TimeSpan.TicksPerSecond - now.Ticks % TimeSpan.TicksPerSecond);
            await Task.Delay(TimeSpan.FromMilliseconds(Math.Ceiling(rest.TotalMilliseconds)), clock, cancellation);
        }
    }
}
