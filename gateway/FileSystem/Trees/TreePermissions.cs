using System.Diagnostics.CodeAnalysis;
using Gateway.FileSystem.Grants;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Trees;

/// <summary>Changes permissions for administrators, one job at a time, and those of moved directories (ADR 56). Thread-safe.</summary>
[SuppressMessage("Usage", "CA2213", Justification = "None has a timer or a wait handle, and requests may outlive the tree.")]
internal sealed class TreePermissions(FileTree tree, TimeProvider clock) : IAsyncDisposable
{
    private const int RunsMax = 16;

    /// <summary>How long a job waits for the one before it.</summary>
    private static readonly TimeSpan TurnWait = TimeSpan.FromSeconds(5);

    private readonly SemaphoreSlim _turn = new(1);
    private readonly SemaphoreSlim _moves = new(1);
    private readonly CancellationTokenSource _stopping = new();
    private volatile PermissionRun[] _runs = [];

    /// <summary>The last jobs, newest first.</summary>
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
    public async Task<(PermissionRun Run, Task Ended)?> BeginAsync(
        PermissionJob job, bool marksUndo, IEnumerable<Caller> users, CancellationToken cancellation)
    {
        await ResumeAsync(waits: false);
        if (!await _turn.WaitAsync(TurnWait, cancellation)) return null;
        try
        {
            var (status, undo) = FindJob() is not null ? (FileStatus.Unavailable, 0)
                : marksUndo && tree.History!.IsKept ? await tree.History.Restore.MarkUndoAsync(cancellation)
                : (FileStatus.Ok, job.Undo);
            job = Survey(job, users) with { Id = clock.GetUtcNow().ToUnixTimeMilliseconds(), Undo = undo };
            if (_runs is [var last, ..] && job.Id <= last.Progress.Job.Id) job = job with { Id = last.Progress.Job.Id + 1 };
            if (status == FileStatus.Ok && job.IsRecursive)
                status = StoreStatus.Of(await tree.Store.ExecuteAsync(new PermissionJobMutation(job), CancellationToken.None));

            var run = Add(job);
            return (run, FinishAsync(run, status));
        }
        catch
        {
            _turn.Release();
            throw;
        }
    }

    /// <summary>Finishes an interrupted job. Called by the background work.</summary>
    public Task ResumeAsync() => ResumeAsync(waits: true);

    /// <summary>Gives the content of moved directories the list of its new place. Called by the background work.</summary>
    public async Task FollowMovesAsync()
    {
        await _moves.WaitAsync();
        try
        {
            if (!_stopping.IsCancellationRequested) await new MovedTrees(tree).FollowAsync(_stopping.Token);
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
        if (new PermissionRun(tree, job).PreviewLists() is not var (before, after)) return job;

        var known = users.ToList();
        var named = job.Grants.Where(grant => grant is { Trustee.Kind: TrusteeKind.User, Level: < AccessLevel.Write });
        var demoted = known.Append(new Caller(Caller.Nobody, Caller.Nobody))
            .Where(user => before.LevelOf(user) == AccessLevel.Write && after.LevelOf(user) != AccessLevel.Write);
        var owner = tree.Security.Find(job.Top.Number)?.Uid;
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

    /// <summary>A running job stops after its current mutations, and keeps its row.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        foreach (var turn in (SemaphoreSlim[])[_turn, _moves])
        {
            await turn.WaitAsync();
            turn.Release();
        }
    }

    private async Task ResumeAsync(bool waits)
    {
        if (FindJob() is null || !await _turn.WaitAsync(TimeSpan.Zero)) return;

        if (FindJob() is not { } job) _turn.Release();
        else if (FinishAsync(Add(job), FileStatus.Ok) is var ended && waits) await ended;
    }

    private PermissionJob? FindJob()
    {
        using var rows = tree.Store.OpenSnapshot();
        return PermissionJob.Find(rows);
    }

    private PermissionRun Add(PermissionJob job)
    {
        var run = new PermissionRun(tree, job);
        _runs = [run, .. _runs.Where(other => other.Progress.Job.Id != job.Id).Take(RunsMax - 1)];
        return run;
    }

    // Takes over the turn.
    private async Task FinishAsync(PermissionRun run, FileStatus begun)
    {
        var status = FileStatus.Unavailable;
        try
        {
            await Task.Yield();
            status = begun == FileStatus.Ok ? await run.RunAsync(_stopping.Token) : begun;

            // A job that has failed must not be resumed later: it would undo what has been set since.
            if (status != FileStatus.Unavailable && run.Progress.Job.IsRecursive
                && await tree.Store.ExecuteAsync(new PermissionJobMutation(null)) != StoreOutcome.Ok)
            {
                status = FileStatus.Unavailable;
            }
        }
        catch (OperationCanceledException)
        {
            // The volume is being closed. Its next owner continues.
        }
        finally
        {
            run.End(status);
            _turn.Release();
        }
    }
}
