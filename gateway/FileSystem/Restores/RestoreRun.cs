using Gateway.FileSystem.Jobs;
using Gateway.FileSystem.Opens;
using Gateway.FileSystem.Services;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Restores;

/// <summary>Executes the plan of one restore.</summary>
/// <param name="backup">Null for a restore from the history.</param>
internal sealed class RestoreRun(TreeServices tree, OpenTable opens, RestoreJob job, IBackedUpFiles? backup = null)
{
    private const int BytesPerMutation = 1 << 20;

    private readonly RestoredOpens _opens = new(opens);
    private readonly RestoredQuotas _quotas = new(tree, job);
    private readonly BackupCopy? _copy = backup is null ? null : new(tree, backup);
    private List<RestoreStep> _batch = [];
    private RestoreScope? _scope;
    private int _bytes;
    private long _total;

    /// <summary>In names. Any thread may read it.</summary>
    public (long Done, long Total) Progress => (Changes.Visited, _total);

    public RestoreChanges Changes { get; private set; } = new();

    /// <summary>Changes nothing. Only root is permitted to change the path of a served directory.</summary>
    public Task<FileStatus> PreviewAsync(CancellationToken cancellation) => ForEachStepAsync(
        step =>
        {
            var place = (step as RestoreStep.Link)?.Place ?? (step as RestoreStep.Unlink)?.Place;
            var isRefused = !job.IsByRoot && place is not null && IsServed(place);
            return ValueTask.FromResult(isRefused ? FileStatus.NotPermitted : FileStatus.Ok);
        },
        counts: false,
        cancellation);

    public async Task<FileStatus> ApplyAsync(CancellationToken cancellation)
    {
        var status = await ForEachStepAsync(step => TakeAsync(step, cancellation), counts: true, cancellation);
        if (status == FileStatus.Ok) status = await CommitAsync(cancellation);
        return status == FileStatus.Ok ? await _quotas.HandOverAsync(cancellation) : status;
    }

    private async Task<FileStatus> ForEachStepAsync(
        Func<RestoreStep, ValueTask<FileStatus>> take, bool counts, CancellationToken cancellation)
    {
        await Job.YieldThread();
        var opened = backup?.OpenRows();
        var outcome = opened is null ? tree.Store.OpenHistory(job.Moment, out opened) : StoreOutcome.Ok;
        using var past = opened;
        if (past is null) return StoreStatus.Of(outcome);
        if (!InodeRows.TryGet(past, job.Source, out _)) return FileStatus.Stale;

        var plan = new RestorePlan(_scope = new RestoreScope(tree.Store, past, job, backup), tree.Sids);
        (Changes, _total) = (plan.Changes, counts ? _scope.CountNames(cancellation) : 0);
        foreach (var step in Prepare(plan.Steps(cancellation)))
        {
            if (job.Rights is not null && await FindOpenAsync(step, cancellation) is { } open)
            {
                Changes.Refused = open.Path;
                return FileStatus.SharingViolation;
            }

            if (step is RestoreStep.Unlink { Present.IsDirectory: true } gone && IsServed(gone.Place))
                Changes.ServedPaths.Add(gone.Place.Path);
            if (await take(step) is var status and not FileStatus.Ok) return status;
        }

        return plan.Outcome;
    }

    private IEnumerable<RestoreStep> Prepare(IEnumerable<RestoreStep> steps) => _copy is null ? steps : steps.SelectMany(step =>
    {
        Changes.ContentBytes += (step as RestoreStep.Fill)?.ContentBytes ?? 0;
        return _copy.Prepare(step);
    });

    private bool IsServed(RestorePlace place) => tree.Names.Roots.Reserves(place.Name, () => place.Path);

    // By hand, a user could not replace or remove a file whose open does not share that.
    private async ValueTask<RestorePlace?> FindOpenAsync(RestoreStep step, CancellationToken cancellation)
    {
        var (place, present) = step switch
        {
            RestoreStep.Link link => (link.Place, link.Replaced),
            RestoreStep.Unlink unlink => (unlink.Place, unlink.Present),
            _ => (null, null),
        };
        return present is null || await _opens.MayReplaceAsync(present, cancellation) ? null : place;
    }

    private async ValueTask<FileStatus> TakeAsync(RestoreStep step, CancellationToken cancellation)
    {
        var status = step is RestoreStep.Commit || _bytes + step.Bytes > BytesPerMutation ? await CommitAsync(cancellation) : FileStatus.Ok;
        if (status != FileStatus.Ok) return status;

        if (step is not RestoreStep.Commit)
        {
            _batch.Add(step is RestoreStep.Unlink unlink ? _quotas.WithFormerPath(unlink) : step);
            _bytes += step.Bytes;
            return FileStatus.Ok;
        }

        // A directory may move between quotas only when all accounts are nested as their directories are.
        var isCounted = await tree.Quotas.CountAsync(cancellation);
        await Job.YieldThread();
        return isCounted ? FileStatus.Ok : FileStatus.Unavailable;
    }

    private async Task<FileStatus> CommitAsync(CancellationToken cancellation)
    {
        if (_batch.Count == 0) return FileStatus.Ok;

        // Once slices were written, it must be known whether rows refer to them.
        var status = await (_copy?.CommitAsync(_batch, Changes, steps => ExecuteAsync(steps, CancellationToken.None), cancellation)
            ?? ExecuteAsync(_batch, cancellation));
        (_batch, _bytes) = ([], 0);
        _scope!.ForgetAncestry();
        if (status == FileStatus.Ok) await _opens.FollowAsync();
        await Job.YieldThread();
        return status;
    }

    private async Task<FileStatus> ExecuteAsync(List<RestoreStep> steps, CancellationToken cancellation)
    {
        var mutation = new RestoreMutation(tree.Mutations.Volume, steps, _opens) { KeepsPermissions = job.KeepsPermissions };
        return (await tree.Mutations.RunAsync(mutation, cancellation)).Status;
    }
}
