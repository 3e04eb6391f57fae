using Gateway.FileSystem;
using Gateway.FileSystem.Restores;

namespace Gateway.Hosting.Monitoring;

/// <summary>Describes restores that did not finish in one run.</summary>
internal static class InterruptedRestores
{
    /// <summary>The event text for the outcome of a resumed restore.</summary>
    public static string DescribeResumed(string volume, RestoreResult done) => done.Status == FileStatus.Ok
        ? $"The interrupted restore of {done.Path} in {volume} is complete{DescribeAbsent(done)}. {AdviseUndo(done)}"
        : $"In {volume}, {DescribeEnd(done)}";

    public static string DescribeEnd(RestoreResult done) => $"the restore of {done.Path} " + done.Status switch
    {
        FileStatus.Unavailable => "was interrupted. It resumes when the volume is served again; see nasgate job list",
        FileStatus.Cancelled => $"was cancelled partway. To finish it, {(done.Replaces ? "" : "undo it and ")}run it again",
        FileStatus.SharingViolation => $"stopped partway, because {done.Changes.Refused} is in use",
        FileStatus.NoSpace => "stopped partway, because the nodes are full. Free some space and run it again",
        FileStatus.AccessDenied => $"stopped partway, because you may no longer change {done.Changes.Refused}",
        FileStatus.InputOutput when done.Problem is { } problem => $"stopped partway, because {problem.TrimEnd('.')}",
        _ => "stopped partway, because that time is no longer kept",
    } + $". {AdviseUndo(done)}";

    private static string DescribeAbsent(RestoreResult done) =>
        done.Changes.Absent == 0 ? "" : $", except for {done.Changes.Absent} files whose content the backup lacks";

    private static string AdviseUndo(RestoreResult done) => done is { CanBeUndone: false, Replaces: true }
        ? "The volume has no history to undo it"
        : $"To undo it, {(done.Replaces ? $"restore at {Settings.PointInTimeText.Format(done.Undo)}" : "remove that path")}";
}
