using System.CommandLine;
using System.Globalization;
using Gateway.Administration.Api.Resources;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.FileSystem.Jobs;
using Gateway.Settings;

namespace Gateway.Cli.Files;

/// <summary>The command <c>restore</c>.</summary>
internal sealed class RestoreCommand(Verbs verbs)
{
    private const int PermissionPathsMax = 10;

    private readonly Argument<string> _path = new("PATH") { Description = "a file or directory, from the root of the volume; / for all" };
    private readonly Option<string> _to = Verbs.Option<string>("--to", "put a copy there, with the permissions of that time", "PATH");

    private readonly Option<string> _at = Verbs.Option<string>(
        "--at", "a snapshot, or a time: 2h (ago), \"2026-12-18 14:05\" (local time), 2026-12-18T14:05:00Z", "TIME", true);

    private readonly Option<bool> _dryRun = Verbs.Option<bool>("--dry-run", "show what would change, and change nothing");
    private readonly Option<bool> _yes = Verbs.Option<bool>("--yes", "do not ask if the restore gives somebody more access");

    private readonly Option<bool> _keep =
        Verbs.Option<bool>("--keep-permissions", "bring back only names and content, as a restore by a user or an operator always does");

    public Command Restore() => verbs.Make(
        "restore", "Restore a file, a directory or a volume to a point in time",
        [_path, _at, _to, _keep, _dryRun, _yes, verbs.Volume, verbs.Json], RunAsync);

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);

    public static IEnumerable<string> Summarize(RestoreDifference difference, string lead)
    {
        var moved = difference.Moved > 0 ? Text($", {difference.Moved:N0} moved back") : "";
        yield return Text($"{lead}: {difference.Added:N0} added, {difference.Changed:N0} changed, {difference.Removed:N0} removed{moved}.");
        if (difference.SplitFiles > 0)
            yield return Text($"Files that are detached from their hard links outside the path: {difference.SplitFiles:N0}.");
        if (difference.Skipped > 0)
        {
            yield return Text($"Skipped, because they are excluded from the history: {difference.Skipped:N0}.");
            yield return "To get such a file from a snapshot, use --to, or run 'nasgate history include' first.";
        }

        foreach (var path in difference.ServedPaths ?? [])
            yield return $"{PlainText.Of(path)} is removed or moved, and a share or export needs it.";
        foreach (var line in SummarizeDropped(difference).Concat(SummarizePermissions(difference))) yield return line;
    }

    private static IEnumerable<string> SummarizeDropped(RestoreDifference? difference)
    {
        if (difference is not { Dropped: > 0, DroppedPaths: { } paths }) yield break;

        yield return DescribeDropped(difference.Dropped);
        foreach (var path in paths) yield return $"  {PlainText.Of(path)}";
        if (difference.Dropped > paths.Count) yield return Text($"  and {difference.Dropped - paths.Count:N0} more");
        yield return "Present files of these names stay. Try a time before or after that burst of saves, a snapshot or a backup.";
    }

    private static string DescribeDropped(long files) =>
        $"Not restored, because that version was dropped when space was short: {CountText.Format(files, "file")}";

    private static IEnumerable<string> SummarizePermissions(RestoreDifference difference)
    {
        if (difference is not { Permissions: > 0, PermissionPaths: { } paths }) yield break;

        yield return $"Owner, group, mode or ACL are reverted for {CountText.Format(difference.Permissions, "path")}:";
        foreach (var path in paths.Take(PermissionPathsMax)) yield return $"  {PlainText.Of(path)}";
        var rest = difference.Permissions - Math.Min(paths.Count, PermissionPathsMax);
        if (rest > 0) yield return Text($"  and {rest:N0} more");
        if (difference.Gainers is [_, ..] gainers) yield return PlainText.Of($"More access for: {string.Join(", ", gainers)}.");
        if (difference.Losers is [_, ..] losers) yield return PlainText.Of($"Less access for: {string.Join(", ", losers)}.");
        yield return "Users who gain access this way can also read the history there, including deleted files.";
    }

    private static FormattableString Preview(Invocation run) => $"POST volumes/{run.Volume}/restore/preview";

    public static List<string> ListPaths(RestoreDifference found)
    {
        var lines = found.Paths.OrderBy(one => one.Change)
            .Select(one => $"{one.Change.ToString().ToLowerInvariant(),-8} {PlainText.Of(one.Path)}").ToList();
        var rest = found.Added + found.Changed + found.Removed + found.Moved - found.Paths.Count;
        if (rest > 0) lines.Add(Text($"and {rest:N0} more"));
        return lines;
    }

    private static async Task PreviewAsync(Invocation run, Restore restore)
    {
        var found = await run.AskAsync<RestoreDifference>(Preview(run), restore);
        run.Report(found, [.. ListPaths(found), .. Summarize(found, Text($"Dry run of a restore to {found.At:u}"))]);
    }

    private static async Task ConfirmAsync(Invocation run, Restore restore)
    {
        try
        {
            var found = await run.AskAsync<RestoreDifference>(Preview(run), restore with { To = null });
            if (found.Gainers is not [_, ..] gainers) return;

            string[] lines = restore.To is null
                ? [.. Summarize(found, "Files and directories"), "--keep-permissions restores only the content."]
                : [$"The copy gets the permissions of that time. More access than now for: {string.Join(", ", gainers)}."];
            AccessConsent.Tell(run, lines, asks: true);
        }
        catch (OperationException error) when (restore.To is not null || error.Code == ErrorCode.Unsupported)
        {
            // A wrong path or time fails here too, before the question.
            await AccessConsent.TryAskAsync<RestoreDifference>(run, Preview(run), restore);
            AccessConsent.Tell(run, ["The files get the permissions of that time, which could not be compared with today's."], asks: true);
        }
    }

    private static async Task RestoreAsync(Invocation run, Restore restore)
    {
        var (path, began) = (restore.Path, TimeProvider.System.GetTimestamp());
        RestoreJobReport? resumed = null;
        var done = await new JobWait(run, run.Volume).AskAsync($"POST volumes/{run.Volume}/restore", restore, job =>
            job.State == JobState.Done && (resumed = job.Restore) is { } one ? new Restored(one.Files, one.At, job.Undo!.Value) : null);
        var seconds = TimeProvider.System.GetElapsedTime(began).TotalSeconds;
        run.HasFailed = (done.Difference?.Dropped ?? resumed?.Dropped) > 0;
        if (done is { Files: 0, Difference: { Added: 0, Changed: 0, Removed: 0, Moved: 0 } and ({ Skipped: > 0 } or { Dropped: > 0 }) })
        {
            run.Report(done, [.. Summarize(done.Difference, "Nothing was restored")]);
            return;
        }

        var what = restore.To is null ? $"Restored {path}" : $"Restored {path} to {restore.To}";
        List<string> lines = [Text($"{what} as of {done.At:u} ({CountText.Format(done.Files, "file")}, {seconds:0.0} s).")];
        if (resumed is { Dropped: > 0 }) lines.Add(DescribeDropped(resumed.Dropped));
        if (restore.To is null)
        {
            if (done.Difference is { } difference) lines.AddRange(Summarize(difference, "Files and directories"));
            var replaces = (done.Difference?.Replaces ?? resumed?.Replaces) != false;
            var undo = JobText.UndoRestore(path, done.Undo, replaces, restore.KeepPermissions);
            lines.Add("An undo also takes back all later changes there.");
            lines.Add($"Undo: {run.FormatVolumeCommand(undo)}");
        }
        else
        {
            lines.AddRange(SummarizeDropped(done.Difference));
        }

        run.Report(done, lines);
    }

    private async Task RunAsync(Invocation run)
    {
        var restore = new Restore(run.Get(_path), await HistoryPoint.ForApiAsync(run, run.Get(_at)!), run.Get(_to), run.Get(_keep));
        if (!restore.KeepPermissions && AccessConsent.MayAsk(run, run.Get(_yes) || run.Get(_dryRun))) await ConfirmAsync(run, restore);
        await (run.Get(_dryRun) ? PreviewAsync(run, restore) : RestoreAsync(run, restore));
    }
}
