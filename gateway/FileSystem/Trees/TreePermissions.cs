using System.Diagnostics.CodeAnalysis;
using Gateway.FileSystem.Grants;
using Gateway.FileSystem.Jobs;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Trees;

/// <summary>Changes permissions for administrators, one job at a time, and those of moved directories (ADR 56). Thread-safe.</summary>
[SuppressMessage("Usage", "CA2213", Justification = "The semaphore has no wait handle, and requests may outlive the tree.")]
internal sealed class TreePermissions : IAsyncDisposable
{
    private const int RunsMax = 16;

    /// <summary>How long a job waits for the one before it.</summary>
    private static readonly TimeSpan TurnWait = TimeSpan.FromSeconds(5);

    private readonly FileTree _tree;
    private readonly TimeProvider _clock;
    private readonly JobQueue _queue;
    private readonly SemaphoreSlim _moves = new(1);
    private volatile PermissionRun[] _runs = [];

    public TreePermissions(FileTree tree, TimeProvider clock)
    {
        (_tree, _clock) = (tree, clock);
        _queue = tree.Jobs.AddQueue(JobKind.Permissions, rows => PermissionJob.Find(rows) is { } job ? new Work(this, job) : null);
    }

    /// <summary>The last changes that this owner has made, also those of single files, newest first.</summary>
    public IReadOnlyList<PermissionProgress> List()
    {
        // One that an earlier owner has left is about to be resumed.
        List<PermissionProgress> known = [.. _runs.Select(run => run.Progress)];
        return FindJob() is { } left && !known.Exists(one => one.Job.Id == left.Id) ? [new PermissionProgress(left), .. known] : known;
    }

    /// <summary>Begins a job. It goes on if the caller does not wait for its end.</summary>
    /// <param name="marksUndo">False saves the wait for the next second.</param>
    /// <param name="users">All that have an account.</param>
    /// <returns>Null while another job runs.</returns>
    /// <exception cref="OperationException">It could not begin.</exception>
    public async Task<(PermissionRun Run, Task Ended)?> BeginAsync(
        PermissionJob job, bool marksUndo, IEnumerable<Caller> users, CancellationToken cancellation)
    {
        // An interrupted job must not run in this call's turn, which waits only briefly.
        _ = _queue.ResumeAsync();
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        patience.CancelAfter(TurnWait);
        var begun = new TaskCompletionSource<PermissionRun>(TaskCreationOptions.RunContinuationsAsynchronously);
        var ended = _queue.InTurnAsync(() => Task.Run(RunAsync, cancellation), FileStatus.Unavailable, patience.Token);
        await Task.WhenAny(begun.Task, ended);
        if (begun.Task.IsCompleted) return (await begun.Task, ended);

        cancellation.ThrowIfCancellationRequested();
        return ended.IsCanceled ? null : throw (await ended == FileStatus.NoSpace
            ? new OperationException(ErrorCode.NoSpace, $"{job.Path}: no space left on the nodes")
            : new OperationException(ErrorCode.Unavailable, $"{job.Path} is temporarily unavailable; try again"));

        async Task<FileStatus> RunAsync()
        {
            var history = _tree.History!;
            var (status, undo) = marksUndo && history.IsKept
                ? await history.Restore.MarkUndoAsync(cancellation)
                : (FileStatus.Ok, job.Undo);
            if (status != FileStatus.Ok) return status;

            var id = Math.Max(_clock.GetUtcNow().ToUnixTimeMilliseconds(), _runs is [var last, ..] ? last.Progress.Job.Id + 1 : 0);
            var work = new Work(this, Survey(job, users) with { Id = id, Undo = undo }, begun);
            return await (job.IsRecursive ? _tree.Jobs.RunAsync(work) : work.RunWithoutRecordAsync());
        }
    }

    /// <summary>Gives the content of moved directories the list of its new place. Called by the background work.</summary>
    public async Task FollowMovesAsync()
    {
        await _moves.WaitAsync();
        try
        {
            if (!_tree.Jobs.Stopping.IsCancellationRequested) await new MovedTrees(_tree).FollowAsync(_tree.Jobs.Stopping);
        }
        catch (OperationCanceledException)
        {
            // The volume is being closed. Its next owner continues.
        }
        finally
        {
            _moves.Release();
        }
    }

    /// <summary>Completes a job with what follows from the permissions that its top has now.</summary>
    /// <param name="users">All that have an account.</param>
    public PermissionJob Survey(PermissionJob job, IEnumerable<Caller> users)
    {
        if (new PermissionRun(_tree, job).PreviewLists() is not var (before, after)) return job;

        var known = users.ToList();
        var named = job.Grants.Where(grant => grant is { Trustee.Kind: TrusteeKind.User, Level: < AccessLevel.Write });
        var demoted = known.Append(new Caller(Caller.Nobody, Caller.Nobody))
            .Where(user => before.LevelOf(user) == AccessLevel.Write && after.LevelOf(user) != AccessLevel.Write);
        var owner = _tree.Security.Find(job.Top.Number)?.Uid;
        return job with
        {
            Readers = [.. before.Trustees.Where(before.Admits)],
            Writers = [.. before.Trustees.Where(before.Writes)],
            Demoted = demoted.Select(user => user.Uid).Concat(named.Select(grant => grant.Trustee.Id)).Concat(job.Demoted).ToHashSet(),

            // Without a replacement or a new limit, only from an owner who loses nothing that the list gives today.
            TakesTop = job.TakesTop && (job.Replaces || job.Limit != ShareLimit.None
                || known.Exists(user => user.Uid == owner && after.LevelOf(user) == AccessLevel.Write)),
        };
    }

    /// <summary>Waits for the work on moved directories. Call after the jobs were stopped.</summary>
    public async ValueTask DisposeAsync()
    {
        await _moves.WaitAsync();
        _moves.Release();
    }

    private PermissionJob? FindJob()
    {
        using var rows = _tree.Store.OpenSnapshot();
        return PermissionJob.Find(rows);
    }

    private sealed class Work(TreePermissions owner, PermissionJob job, TaskCompletionSource<PermissionRun>? begun = null)
        : Job(new JobRecord(JobKind.Permissions, job.Id, job.Path) { Undo = job.Undo, UndoOnly = job.UndoOnly })
    {
        private PermissionRun? _run;

        public override bool NeedsSpace => !job.IsResumed;

        public override (long Done, long Total) Progress => _run?.Progress is { } known ? (known.Done, known.Total) : default;

        public override bool Begin(MutationContext rows)
        {
            if (PermissionJob.Find(rows) is { } stored) return stored.Id == job.Id;
            if (!job.IsResumed) rows.Put(RowKeys.PermissionJob, job.ToRow());
            return !job.IsResumed;
        }

        public override Task<FileStatus> RunAsync(CancellationToken cancellation)
        {
            _run = new PermissionRun(owner._tree, job);
            owner._runs = [_run, .. owner._runs.Where(other => other.Progress.Job.Id != job.Id).Take(RunsMax - 1)];
            begun?.SetResult(_run);
            return _run.RunAsync(cancellation);
        }

        /// <summary>The change of one inode is one mutation, so there is nothing to resume.</summary>
        public async Task<FileStatus> RunWithoutRecordAsync()
        {
            var status = FileStatus.Unavailable;
            try
            {
                return status = await RunAsync(owner._tree.Jobs.Stopping);
            }
            finally
            {
                await FinishAsync(status);
            }
        }

        public override void End(MutationContext rows) => rows.Delete(RowKeys.PermissionJob);

        public override Task FinishAsync(FileStatus outcome)
        {
            _run?.End(outcome);
            return Task.CompletedTask;
        }
    }
}
