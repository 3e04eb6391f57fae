using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Jobs;

/// <summary>Begins, records, resumes, cancels and stops the jobs of a volume (ADR 60). Thread-safe.</summary>
[SuppressMessage("Usage", "CA2213", Justification = "It has no timer or wait handle, and requests may outlive the tree.")]
internal sealed class JobRunner(IVolumeStore store, TimeProvider clock) : IAsyncDisposable
{
    public static readonly TimeSpan SavePeriod = TimeSpan.FromSeconds(5);

    private readonly Dictionary<JobKind, JobQueue> _queues = [];
    private readonly ConcurrentDictionary<(JobKind Kind, long Key), Run> _runs = [];
    private readonly CancellationTokenSource _stopping = new();

    /// <summary>The volume is being closed.</summary>
    public CancellationToken Stopping => _stopping.Token;

    /// <summary>Makes a verification from its record. Those need the nodes, and run side by side.</summary>
    public Func<JobRecord, Job>? Verifier { private get; set; }

    /// <summary>Call before anything else.</summary>
    public JobQueue AddQueue(JobKind kind, Func<IRowReader, Job?> findStored) => _queues[kind] = new JobQueue(this, store, findStored);

    /// <summary>Newest first, with the present progress. The kinds of later versions are left out.</summary>
    public List<JobRecord> List()
    {
        using var rows = store.OpenSnapshot();
        return [.. JobRows.List(rows).Where(one => Enum.IsDefined(one.Kind)).OrderByDescending(one => one.Id).Select(Update)];

        JobRecord Update(JobRecord one) => !one.IsActive() ? one
            : _runs.TryGetValue((one.Kind, one.Key), out var run) && run.Job.Record.Id == one.Id ? Measure(run) with { State = one.State }
            : IsOrphan(rows, one) ? one with { State = JobState.Unknown }
            : one;
    }

    /// <summary>Begins or continues a job, and completes at its end. The caller has the turn of its queue, if its kind has one.</summary>
    /// <returns>Exists if it has refused to begin, or runs already. With Unavailable, this gateway or the next continues it.</returns>
    public async Task<FileStatus> RunAsync(Job job)
    {
        var (key, run, status) = ((job.Record.Kind, job.Record.Key), new Run(job, new(), clock.GetTimestamp()), FileStatus.Unavailable);
        if (!_runs.TryAdd(key, run)) return FileStatus.Exists;
        try
        {
            return status = await BeginAndRunAsync(run);
        }
        finally
        {
            _runs.TryRemove(key, out _);
            run.Ended.SetResult();
            await job.FinishAsync(status);
        }
    }

    /// <summary>Continues what was interrupted. Called by the background work.</summary>
    public async Task ResumeAsync(JobKind kind)
    {
        if (_queues.TryGetValue(kind, out var queue))
        {
            await queue.ResumeAsync();
        }
        else if (Verifier is { } make)
        {
            List<JobRecord> left;
            using (var rows = store.OpenSnapshot()) left = JobRows.ListActive(rows);
            left.RemoveAll(one => one.Kind != kind || _runs.ContainsKey((kind, one.Key)));
            await Task.WhenAll(left.Select(one => Task.Run(() => RunAsync(make(one)))));
        }
    }

    /// <summary>Stores the progress that is due. Called by the background work.</summary>
    public async Task SaveAsync()
    {
        foreach (var (_, run) in _runs.Where(one => one.Value.Job.Record.Id != 0 && clock.GetElapsedTime(one.Value.SavedAt) >= SavePeriod))
        {
            var record = Measure(run) with { Detail = run.Job.Detail };
            var status = await UpdateAsync(record.Id, (_, stored) => record with { State = stored.State });
            if (status == FileStatus.Ok) run.SavedAt = clock.GetTimestamp();
        }
    }

    /// <summary>With Ok, no owner goes on with the job, unless it had ended. It may take a moment to stop.</summary>
    public async Task<FileStatus> CancelAsync(JobRecord record)
    {
        var status = await UpdateAsync(record.Id, (_, stored) => stored with { State = JobState.Cancelling });
        if (status == FileStatus.Ok && _runs.TryGetValue((record.Kind, record.Key), out var run)) await run.CancelAsync();
        return status;
    }

    /// <summary>Running jobs stop after their current mutations, and keep their rows.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        foreach (var queue in _queues.Values) await queue.InTurnAsync(() => Task.FromResult(true), false, CancellationToken.None);
        await Task.WhenAll(_runs.Values.Select(run => run.Ended.Task));
    }

    private async Task<FileStatus> BeginAndRunAsync(Run run)
    {
        if (Stopping.IsCancellationRequested) return FileStatus.Unavailable;

        var (job, isBegun) = (run.Job, false);
        var status = await ChangeAsync(rows => isBegun = Begin(rows, job), job.NeedsSpace);
        if (status != FileStatus.Ok) return status;
        if (!isBegun) return FileStatus.Exists;
        if (job.Record.State == JobState.Cancelling) await run.CancelAsync();

        using var either = CancellationTokenSource.CreateLinkedTokenSource(Stopping, run.Cancellation.Token);
        try
        {
            await Job.YieldThread();
            status = await job.RunAsync(either.Token);
        }
        catch (OperationCanceledException)
        {
            status = job.IsCancelled && !Stopping.IsCancellationRequested ? FileStatus.Cancelled : FileStatus.Unavailable;
        }

        return status != FileStatus.Unavailable && await EndAsync(run, status) == FileStatus.Ok ? status : FileStatus.Unavailable;
    }

    private bool Begin(MutationContext rows, Job job)
    {
        foreach (var stored in JobRows.ListActive(rows).Where(one => one.Kind == job.Record.Kind))
        {
            if (IsOrphan(rows, stored))
            {
                JobRows.Put(rows, stored with { State = JobState.Unknown });
            }
            else if (stored.Key == job.Record.Key)
            {
                job.Record = stored;
                return true;
            }
        }

        if (!job.Begin(rows)) return false;

        job.Record = JobRows.Add(rows, job.Record with { Began = clock.GetUtcNow() });
        return true;
    }

    private Task<FileStatus> EndAsync(Run run, FileStatus status)
    {
        var record = Measure(run) with { Ended = clock.GetUtcNow(), Detail = run.Job.Detail };
        record = status switch
        {
            FileStatus.Ok => record with { State = JobState.Done, Total = record.Done },
            FileStatus.Cancelled => record with { State = JobState.Cancelled },
            _ => record with { State = JobState.Failed, Problem = run.Job.Explain(status) },
        };
        return UpdateAsync(record.Id, (rows, _) =>
        {
            run.Job.End(rows);
            return record;
        });
    }

    // An earlier version finishes a job without knowing of its record.
    private bool IsOrphan(IRowReader rows, JobRecord record) =>
        _queues.TryGetValue(record.Kind, out var queue) && !queue.Holds(rows, record);

    // A resumed job passes over what is done, and no longer finds what was removed. Neither sets its progress back.
    private JobRecord Measure(Run run)
    {
        var (saved, (done, total)) = (run.Job.Record, run.Job.Progress);
        done = Math.Max(saved.Done, total == 0 ? 0 : done + Math.Max(0, saved.Total - total));
        var seconds = saved.Seconds + clock.GetElapsedTime(run.BeganAt).TotalSeconds;
        return saved with { Done = done, Total = Math.Max(done, Math.Max(total, saved.Total)), Seconds = seconds };
    }

    private Task<FileStatus> UpdateAsync(long id, Func<MutationContext, JobRecord, JobRecord> update) => ChangeAsync(rows =>
    {
        if (JobRows.FindActive(rows, id) is { } stored) JobRows.Put(rows, update(rows, stored));
    });

    private async Task<FileStatus> ChangeAsync(Action<MutationContext> change, bool needsSpace = false) =>
        StoreStatus.Of(await store.ExecuteAsync(new RecordChange(change, needsSpace)));

    private sealed class RecordChange(Action<MutationContext> change, bool needsSpace) : Mutation
    {
        public override bool FreesSpace => !needsSpace;

        public override void Execute(MutationContext context) => change(context);
    }

    private sealed record Run(Job Job, CancellationTokenSource Cancellation, long BeganAt)
    {
        public TaskCompletionSource Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public long SavedAt { get; set; } = BeganAt;

        public Task CancelAsync()
        {
            Job.IsCancelled = true;
            return Cancellation.CancelAsync();
        }
    }
}
