using Gateway.FileSystem.Authors;
using Gateway.FileSystem.Data;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Jobs;
using Gateway.FileSystem.Quotas;
using Microsoft.Extensions.Logging;

namespace Gateway.FileSystem.Trees;

/// <summary>
/// The background work of a volume. It flushes buffered data and access times, frees what removed files left behind, moves small writes out
/// of the rows into slices, counts files for quotas, takes the snapshots of the schedule, deletes old tombstones and abandoned uploads,
/// frees overwritten space, passes lists on in moved directories, and resumes clones and jobs and saves their progress.
/// </summary>
internal sealed class BackgroundWork : IAsyncDisposable
{
    private readonly FileContent _content;
    private readonly DetachedTrees _detached;
    private readonly QuotaTable _quotas;
    private readonly TimeProvider _clock;
    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _rounds = Task.CompletedTask;

    /// <param name="options">With a period of zero there are no rounds except those of <see cref="RunRoundAsync"/>.</param>
    public BackgroundWork(
        FileContent content, DetachedTrees detached, QuotaTable quotas, FileTreeOptions options, TimeProvider clock, ILogger logger)
    {
        (_content, _detached, _quotas, _clock) = (content, detached, quotas, clock);
        if (options.BackgroundPeriod == TimeSpan.Zero) return;

        var add = options.AddLoop ?? (work => new BackgroundLoops(clock, logger).Add(work, logger));
        _rounds = RepeatAsync(
            options.BackgroundPeriod,
            [
                (add("write buffered data"), WriteOutAsync),
                (add("record authors and their reads"), RecordAsync),
                (add("finish interrupted clones"), FinishClonesAsync),
                (add("free removed files"), ReclaimAsync),
                (add("move small writes into slices"), SettleAsync),
                (add("free overwritten space"), CleanAsync),
                (add("take scheduled snapshots"), SnapshotAsync),
                (add("count files for quotas"), CountAsync),
                (add("delete old tombstones and uploads"), SweepAsync),
                (add("resume a restore or copy"), RestoreAsync),
                (add("resume a change of permissions"), () => ResumeAsync(JobKind.Permissions)),
                (add("resume a verification"), () => ResumeAsync(JobKind.Verify)),
                (add("save the progress of jobs"), () => Jobs?.SaveAsync() ?? Task.CompletedTask),
                (add("pass lists on in moved directories"), FollowAsync),
            ]);
    }

    public required InterruptedClones Clones { private get; init; }

    /// <summary>Null in a historical tree.</summary>
    public ScheduledSnapshots? Snapshots { private get; init; }

    /// <summary>Null in a historical tree.</summary>
    public SnapshotLosses? Losses { private get; init; }

    /// <summary>Null in a historical tree.</summary>
    public TombstoneSweep? Tombstones { private get; init; }

    /// <summary>Null in a historical tree.</summary>
    public UploadSweep? Uploads { private get; init; }

    /// <summary>Null in a historical tree.</summary>
    public JobRunner? Jobs { private get; init; }

    /// <summary>Null in a historical tree.</summary>
    public TreePermissions? Grants { private get; init; }

    /// <summary>Null in a historical tree.</summary>
    public ChangeAuthors? Authors { private get; init; }

    /// <summary>Runs every task once.</summary>
    public async Task RunRoundAsync()
    {
        await WriteOutAsync();
        await RecordAsync();
        await FinishClonesAsync();
        foreach (var kind in Enum.GetValues<JobKind>()) await ResumeAsync(kind);
        await FollowAsync();
        await ReclaimAsync();
        await SettleAsync();
        await CleanAsync();
        await SnapshotAsync();
        await CountAsync();
        await SweepAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _rounds;
        _stopping.Dispose();
    }

    private async Task WriteOutAsync()
    {
        _content.WriteBack.Tick();
        await _content.AccessTimes.FlushAsync(all: false);
        await _content.Unflushed.EndFlushedAsync(all: false);
    }

    private async Task ReclaimAsync()
    {
        await _detached.RemoveAsync(_stopping.Token);
        await _content.Changes.ReclaimSomeAsync(_stopping.Token);
    }

    private Task RecordAsync() => Authors?.RunRoundAsync(_stopping.Token) ?? Task.CompletedTask;

    private Task FinishClonesAsync() => Clones.FinishAsync();

    private Task SnapshotAsync() => Snapshots?.RunAsync() ?? Task.CompletedTask;

    private Task ResumeAsync(JobKind kind) => Jobs?.ResumeAsync(kind) ?? Task.CompletedTask;

    private Task RestoreAsync() => Task.WhenAll(ResumeAsync(JobKind.Restore), ResumeAsync(JobKind.Copy));

    private Task FollowAsync() => Grants?.FollowMovesAsync() ?? Task.CompletedTask;

    private async Task SweepAsync()
    {
        await _content.Unflushed.ExpireAsync();
        if (Uploads is not null) await Uploads.RunAsync(_stopping.Token);
        if (Tombstones is not null) await Tombstones.RunAsync(_stopping.Token);
        if (Losses is not null) await Losses.RunAsync(_stopping.Token);
    }

    private Task<bool> CountAsync() => _quotas.CountAsync(_stopping.Token);

    private Task SettleAsync() => _content.Settler.RunRoundAsync(_stopping.Token);

    private Task CleanAsync() => _content.Cleaner.RunRoundAsync(_stopping.Token);

    /// <summary>One timer serves all tasks, because every tick wakes threads of an idle gateway. No task waits for another.</summary>
    private async Task RepeatAsync(TimeSpan period, (LoopState State, Func<Task> Run)[] works)
    {
        var running = Array.ConvertAll(works, _ => Task.CompletedTask);
        using var timer = new PeriodicTimer(period, _clock);
        try
        {
            while (await timer.WaitForNextTickAsync(_stopping.Token))
            {
                for (var at = 0; at < works.Length; at++)
                {
                    if (running[at].IsCompleted) running[at] = RunAsync(works[at].State, works[at].Run);
                }
            }
        }
        catch (OperationCanceledException)
        {
            // The file system is being closed.
        }

        await Task.WhenAll(running);
        foreach (var (state, _) in works) state.Dispose();
    }

    private async Task RunAsync(LoopState state, Func<Task> work)
    {
        try
        {
            await work();
            state.NoteSuccess();
        }
        catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
        {
            // The file system is being closed.
        }
        catch (Exception error)
        {
            // A volume whose rows are in doubt stops by itself. Anything else is tried again in the next round.
            state.NoteFailure(error);
        }
    }
}
