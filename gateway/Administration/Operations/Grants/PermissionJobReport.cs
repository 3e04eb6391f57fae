using Gateway.FileSystem;
using Gateway.FileSystem.Grants;

namespace Gateway.Administration.Operations.Grants;

/// <summary>How far a change of permissions has come.</summary>
/// <param name="Id">Stays the same after a failover.</param>
/// <param name="Path">The file or directory.</param>
/// <param name="Recursive">It changes a whole tree.</param>
/// <param name="State">A job that runs goes on after a failover.</param>
/// <param name="Done">The names that it has visited.</param>
/// <param name="Total">The names in the tree. 0 until they are counted.</param>
/// <param name="Changed">The files and directories whose permissions it has changed.</param>
/// <param name="Kept">The files and directories that were not changed as asked.</param>
/// <param name="KeptPaths">The first twenty of those.</param>
/// <param name="Undo">Restoring the permissions of this time undoes it. Null without history.</param>
/// <param name="UndoOnly">Those whose entries the undo restores. Null for everything, which also undoes later changes.</param>
/// <param name="Problem">Why it has failed, or waits.</param>
internal sealed record PermissionJobReport(
    long Id, string Path, bool Recursive, PermissionJobState State, long Done, long Total, long Changed, long Kept,
    IReadOnlyList<KeptPath> KeptPaths, DateTimeOffset? Undo, IReadOnlyList<string>? UndoOnly, string? Problem)
{
    public static PermissionJobReport Of(PermissionProgress progress, Trustees trustees)
    {
        var job = progress.Job;
        var (state, problem) = progress.Outcome switch
        {
            null => (PermissionJobState.Running, null),
            FileStatus.Ok => (PermissionJobState.Done, null),
            FileStatus.Unavailable when job.IsRecursive => (PermissionJobState.Running, "the volume is unavailable"),
            FileStatus.Cancelled => (PermissionJobState.Failed, "the change was cancelled partway"),
            FileStatus.NoEntry => (PermissionJobState.Failed, $"{job.Path} did not exist at that time, or the history no longer has it"),
            var status => (PermissionJobState.Failed, FileErrors.Of(status.Value, job.Path).Message),
        };
        return new PermissionJobReport(
            job.Id, job.Path, job.IsRecursive, state, progress.Done, progress.Total, progress.Changed, progress.Kept, progress.KeptPaths,
            job.Undo == 0 ? null : DateTimeOffset.FromUnixTimeSeconds(job.Undo),
            job.UndoOnly?.Select(trustees.NameOf).ToList(), problem);
    }
}

internal enum PermissionJobState
{
    Running,
    Done,
    Failed,
}

/// <param name="Items">The changes, newest first.</param>
internal sealed record PermissionJobList(IReadOnlyList<PermissionJobReport> Items);
