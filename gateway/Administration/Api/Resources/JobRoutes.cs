using System.Security.Cryptography;
using System.Text;
using Gateway.Administration.Api.Files;
using Gateway.Administration.Operations.Grants;
using Gateway.Cluster.Reports;
using Gateway.FileSystem.Jobs;
using Gateway.FileSystem.Restores;
using Gateway.Hosting.Volumes;
using Gateway.Identity.Users;

namespace Gateway.Administration.Api.Resources;

/// <summary>The jobs of a volume.</summary>
internal static class JobRoutes
{
    /// <summary>A job that takes longer to stop is reported as cancelling.</summary>
    private static readonly TimeSpan CancelPatience = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan CancelPause = TimeSpan.FromMilliseconds(50);

    public static IEnumerable<Route> All =>
    [
        new Route("GET volumes/{volume}/jobs", Role.Operator, "job list", "List the running and the last jobs").AtOwner().Shows(List),
        new Route("GET volumes/{volume}/jobs/{job}", Role.Operator, "job show", "Get the progress or the result of a job")
            .AtOwner().Shows(call => Describe(call, Find(call))),
        new Route("POST volumes/{volume}/jobs/{job}/cancel", Role.Operator, "job cancel", "Stop a job. What it has changed stays changed")
            .AtOwner().Answers(CancelAsync),
    ];

    // Any user may restore, and sees the job whose tag they have chosen.
    private static JobList List(ApiCall call)
    {
        var jobs = call.Tree.Jobs.List().Where(job => call.JobTag is { } tag
            ? CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(tag), Encoding.UTF8.GetBytes(job.Tag ?? ""))
            : call.Identity.Role >= Role.Operator);
        return new JobList([.. jobs.Select(job => Describe(call, job))]);
    }

    private static JobRecord Find(ApiCall call)
    {
        var id = call.Read("job", 0L);
        return call.Tree.Jobs.List().Find(job => job.Id == id)
            ?? throw new ApiException(404, $"volume {call["volume"]} has no job {id}", "nasgate job list shows the last ones");
    }

    private static async Task<JobReport> CancelAsync(ApiCall call)
    {
        // Half a restore or change of permissions can leave files closed or open.
        var job = Find(call);
        if (job.Kind != JobKind.Verify && call.Identity.Role < Role.Administrator)
            throw new ApiException(403, "only an administrator may cancel a job that changes files");

        if (job.IsActive()) ApiException.Require(await call.Tree.Jobs.CancelAsync(job), $"job {job.Id}");
        var wait = new BoundedWait(CancelPatience, CancelPause, call.Gateway.Time);
        while (job.IsActive() && await wait.TryPauseAsync(call.Aborted)) job = Find(call);
        return job.State is JobState.Cancelling or JobState.Cancelled
            ? Describe(call, job)
            : throw OperationException.Conflict($"job {job.Id} has ended already");
    }

    private static JobReport Describe(ApiCall call, JobRecord job)
    {
        var mask = new PathMask(call);
        var restore = job.Kind == JobKind.Restore && RestoreSummary.Of(job) is (var second, var replaces, var keeps, var files) one
            ? new RestoreJobReport(DateTimeOffset.FromUnixTimeSeconds(second), replaces, keeps, files, one.Point, one.Absent, one.Dropped)
            : null;
        return new JobReport(
            job.Id, job.Kind, job.Path.Length == 0 ? "/" : mask.Apply(call["volume"], job.Path), job.State, job.Began, job.Ended, job.Done,
            job.Total, job.EstimateSecondsLeft(), job.Problem, job.Undo == 0 ? null : DateTimeOffset.FromUnixTimeSeconds(job.Undo), restore,
            VerifyJob.ReportOf(job) is { } report ? mask.Apply(report) : null,
            job.UndoOnly?.Select(Trustees.Recall(call.Gateway).NameOf).ToList());
    }
}

/// <param name="Items">The jobs, newest first.</param>
internal sealed record JobList(IReadOnlyList<JobReport> Items);

/// <param name="Id">Counts the jobs of the volume. It stays the same after a failover.</param>
/// <param name="Kind">What it does. A copy fills a new claim.</param>
/// <param name="State">It is unknown if an earlier version has ended the job.</param>
/// <param name="Began">When it began.</param>
/// <param name="Ended">When it ended.</param>
/// <param name="Done">Bytes for a verification, and else files and directories.</param>
/// <param name="Total">An estimate in the same unit. 0 until it is counted.</param>
/// <param name="SecondsLeft">By the mean rate so far. Null if it is not known.</param>
/// <param name="Problem">Why it has failed.</param>
/// <param name="Undo">The history shows the state before the job at this time.</param>
/// <param name="Restore">Only for a restore.</param>
/// <param name="Verify">The result of a verification, with its first differences.</param>
/// <param name="UndoOnly">The users and groups whose entries the undo restores. Null for everything.</param>
internal sealed record JobReport(
    long Id, JobKind Kind, string Path, JobState State, DateTimeOffset Began, DateTimeOffset? Ended, long Done, long Total,
    long? SecondsLeft, string? Problem, DateTimeOffset? Undo, RestoreJobReport? Restore, VerifyReport? Verify,
    IReadOnlyList<string>? UndoOnly)
{
    public bool IsActive() => State is JobState.Running or JobState.Cancelling;
}

/// <param name="At">The time of the restored version.</param>
/// <param name="Replaces">False if nothing had the path before.</param>
/// <param name="KeepsPermissions">Only names and content come back.</param>
/// <param name="Files">When it is done: all files and links that the path has.</param>
/// <param name="Point">The id of the point, if it reads a backup.</param>
/// <param name="Absent">Files that are not restored, because the backup lacks their content.</param>
/// <param name="Dropped">Files that are not restored, because the history has dropped that version.</param>
internal sealed record RestoreJobReport(
    DateTimeOffset At, bool Replaces, bool KeepsPermissions, long Files, string? Point = null, long Absent = 0, long Dropped = 0);
