using Gateway.Administration.Api.Resources;
using Gateway.Settings;
using static System.FormattableString;

namespace Gateway.Cli.Printing;

/// <summary>What a restore changes, as text.</summary>
internal static class RestoreText
{
    private const int PermissionPathsMax = 10;

    public static IEnumerable<string> ListPaths(RestoreDifference found)
    {
        foreach (var one in found.Paths.OrderBy(one => one.Change))
            yield return $"{one.Change.ToString().ToLowerInvariant(),-8} {PlainText.Of(one.Path)}";
        var rest = found.Added + found.Changed + found.Removed + found.Moved - found.Paths.Count;
        if (rest > 0) yield return Invariant($"and {rest:N0} more");
    }

    public static IEnumerable<string> Summarize(RestoreDifference difference, string lead)
    {
        var moved = difference.Moved > 0 ? Invariant($", {difference.Moved:N0} moved back") : "";
        yield return Invariant(
            $"{lead}: {difference.Added:N0} added, {difference.Changed:N0} changed, {difference.Removed:N0} removed{moved}.");
        if (difference.SplitFiles > 0)
            yield return Invariant($"Files that are detached from their hard links outside the path: {difference.SplitFiles:N0}.");
        if (difference.Skipped > 0)
        {
            yield return Invariant($"Skipped, because they are excluded from the history: {difference.Skipped:N0}.");
            yield return "To get such a file from a snapshot, use --to, or run 'nasgate history include' first.";
        }

        foreach (var path in difference.ServedPaths ?? [])
            yield return $"{PlainText.Of(path)} is removed or moved, and a share or export needs it.";
        foreach (var line in SummarizePermissions(difference)) yield return line;
    }

    private static IEnumerable<string> SummarizePermissions(RestoreDifference difference)
    {
        if (difference is not { Permissions: > 0, PermissionPaths: { } paths }) yield break;

        yield return $"Owner, group, mode or ACL are reverted for {CountText.Format(difference.Permissions, "path")}:";
        foreach (var path in paths.Take(PermissionPathsMax)) yield return $"  {PlainText.Of(path)}";
        var rest = difference.Permissions - Math.Min(paths.Count, PermissionPathsMax);
        if (rest > 0) yield return Invariant($"  and {rest:N0} more");
        if (difference.Gainers is [_, ..] gainers) yield return PlainText.Of($"More access for: {string.Join(", ", gainers)}.");
        if (difference.Losers is [_, ..] losers) yield return PlainText.Of($"Less access for: {string.Join(", ", losers)}.");
        yield return "Users who gain access this way can also read the history there, including deleted files.";
    }
}
