using System.CommandLine;
using Gateway.Administration.Api.Resources;
using Gateway.Administration.Operations.Backups;
using Gateway.Cli.Calls;
using Gateway.Cli.Files;
using Gateway.Cli.Printing;
using Gateway.FileSystem.Jobs;
using Gateway.Settings;

namespace Gateway.Cli.Backups;

/// <summary>The command <c>backup retrieve</c>.</summary>
/// <param name="choose">Finds the name of the backup, from the one that was given if any.</param>
internal sealed class RetrieveCommand(Verbs verbs, Func<Invocation, string?, Task<string>> choose)
{
    private readonly Argument<string> _path = Verbs.Argument("PATH", "a file or directory, from the root of the volume; / for all");
    private readonly Option<string?> _backup = Verbs.Option<string?>("--backup", "the backup, if there are several", "NAME");
    private readonly Option<long?> _at = ValueOptions.Time("--at", "the last state up to this time, instead of the latest");
    private readonly Option<string?> _point = Verbs.Option<string?>("--point", "the state with this id, from points --all", "ID");
    private readonly Option<string?> _to = Verbs.Option<string?>("--to", "put a copy there, with the permissions of that time", "PATH");
    private readonly Option<string?> _from = Verbs.Option<string?>("--from-volume", "take the files of this deleted volume", "NAME");
    private readonly Option<bool> _dryRun = Verbs.Option<bool>("--dry-run", "show what would change, and change nothing");
    private readonly Option<bool> _yes = Verbs.Option<bool>("--yes", "also if it gives somebody more access, or cannot be undone");

    public Command Retrieve() => verbs.Make(
        "retrieve", "Restore a file, a directory or a volume from a backup into the running cluster",
        [_path, _at, _point, _to, _backup, _from, _dryRun, _yes, verbs.Volume, verbs.Json], RunAsync);

    private static IEnumerable<string> DescribeAbsent(long count, IReadOnlyList<string> paths)
    {
        foreach (var path in paths) yield return $"absent   {PlainText.Of(path)}";
        if (count == 0) yield break;
        yield return $"INCOMPLETE: {CountText.Format(count, "file")} cannot be restored, because the content was left out of the backup "
            + "or is damaged there. Present files of these names stay.";
    }

    private static IEnumerable<string> Describe(Retrieved found, string lead)
    {
        foreach (var warning in found.Warnings.Concat(found.Risks)) yield return PlainText.Of($"Warning: {warning}");
        foreach (var line in RestoreCommand.Summarize(found.Difference with { Skipped = 0 }, lead)) yield return line;
        yield return $"Content from the backup: {StatusTables.Size(found.Bytes)}.";
        if (found.Difference.Skipped is > 0 and var skipped)
            yield return $"Left as they are, because the history or the backup does not have them: {CountText.Format(skipped, "item")}.";
        foreach (var line in DescribeAbsent(found.Absent, found.AbsentPaths)) yield return line;
    }

    private static string Origin(Retrieved found) => $"point {found.Point} of {PointInTimeText.FormatPoint(found.Difference.At)}";

    private static async Task PreviewAsync(Invocation run, string backup, Retrieve asked)
    {
        var found = await run.AskAsync<Retrieved>($"POST volumes/{run.Volume}/backups/{backup}/retrieve/preview", asked);
        run.Report(found, [.. RestoreCommand.ListPaths(found.Difference), .. Describe(found, $"Dry run of {Origin(found)}")]);
    }

    private static async Task RestoreAsync(Invocation run, string backup, Retrieve asked)
    {
        JobReport? resumed = null;
        var done = await new JobWait(run, run.Volume).AskAsync(
            $"POST volumes/{run.Volume}/backups/{backup}/retrieve", asked, job => Recall(resumed = job));
        var what = asked.To is null ? $"Restored {asked.Path}" : $"Restored {asked.Path} to {asked.To}";
        List<string> lines = [$"{what} from {Origin(done)}, {CountText.Format(done.Files, "file")}."];
        lines.AddRange(resumed is null ? Describe(done, "Files and directories") : DescribeAbsent(done.Absent, []));
        if (done is { Undo: { } undo, Difference: var difference })
        {
            lines.Add("An undo also takes back all later changes there.");
            lines.Add($"Undo: {run.FormatVolumeCommand(JobText.UndoRestore(asked.To ?? asked.Path, undo, difference.Replaces, false))}");
        }

        run.HasFailed = done.Absent > 0;
        run.Report(done, lines);
    }

    // After a failover, only the record of the job is left. It does not count the changes.
    private static Retrieved? Recall(JobReport job) => job is { State: JobState.Done, Restore: { Point: { } point } one }
        ? new Retrieved(point, one.Files, 0, job.Undo, new RestoreDifference(one.At, one.Replaces, 0, 0, 0, 0, []), one.Absent, [], [], [])
        : null;

    private async Task RunAsync(Invocation run)
    {
        var at = run.Get(_at) is { } second ? DateTimeOffset.FromUnixTimeSeconds(second) : (DateTimeOffset?)null;
        var asked = new Retrieve(run.Get(_path), at, run.Get(_point), run.Get(_to), run.Get(_from), run.Get(_yes));
        var backup = await choose(run, run.Get(_backup));
        await (run.Get(_dryRun) ? PreviewAsync(run, backup, asked) : RestoreAsync(run, backup, asked));
    }
}
