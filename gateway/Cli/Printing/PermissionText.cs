using System.Globalization;
using Gateway.Administration.Operations.Grants;
using Gateway.Cli.Calls;
using Gateway.FileSystem;
using Gateway.FileSystem.Grants;
using Gateway.FileSystem.Security;
using Gateway.Settings;

namespace Gateway.Cli.Printing;

/// <summary>Prints permissions, and what a change of them has done.</summary>
internal static class PermissionText
{
    /// <summary>A line for each level that somebody has.</summary>
    public static IEnumerable<string> ListPeople(PermissionReport report) => report.Entries.Count == 0
        ? ["nobody but the owner has access"]
        : report.Entries.GroupBy(entry => entry.Access).OrderByDescending(same => same.Key).Select(same =>
            $"{(same.Key == AccessLevel.None ? "denied" : Word(same.Key))}: {string.Join(", ", same.Select(entry => entry.Name))}");

    public static IEnumerable<string> Describe(PermissionReport report) =>
    [
        $"{report.Path}: owner {report.Owner} ({Word(report.OwnerAccess)}), group {report.Group.Split(':')[^1]}, mode {report.Mode}",
        .. DescribeOrigin(report),
        .. ListPeople(report),
        .. report.WindowsEntries?.Select(entry => $"  {entry}").Prepend("That is the closest POSIX ACL to its Windows ACL:") ?? [],
    ];

    public static IEnumerable<string> Describe(AccessReport report) =>
    [
        $"{report.User} {May(report.Access)} {report.Path}: {report.Reason}.",
        .. report.Shares.Select(share => share with { Name = $"share {share.Name}" }).Append(report.FromRoot)
            .Select(way => $"  {way.Name}: {Word(way.Access)}{(way.Reason == report.Reason ? "" : $" ({way.Reason})")}"),
    ];

    public static IEnumerable<string> Describe(Invocation run, string volume, PermissionJobReport job)
    {
        if (job.Problem is not null) yield return $"Stopped: {job.Problem}.";
        if (job.Recursive && (job.Problem is null || job.Total > 0))
            yield return Text($"Changed {job.Changed:N0} of {(job.Problem is null ? job.Done : job.Total):N0} files and directories.");
        foreach (var kept in job.KeptPaths) yield return $"  kept {kept.Path}: {Explain(kept.Reason)}";
        if (job.Kept > job.KeptPaths.Count) yield return Text($"  and {job.Kept - job.KeptPaths.Count:N0} more");
        if (job.Undo is not { } undo || job.Changed == 0) yield break;

        var options = JobText.Only(job.UndoOnly) + (job.Recursive ? " --recursive" : "")
            + (volume == GatewayOptions.FirstVolume ? "" : $" --volume {volume}");
        var at = PointInTimeText.Format(undo.ToUnixTimeSeconds());
        yield return $"Undo: {run.FormatCommand($"permission restore {ShellWord.Quote(job.Path)} --at {at}{options}")}";
        if (job.UndoOnly is null) yield return "That also undoes all later changes of permissions there.";
    }

    public static string Progress(PermissionJobReport job) =>
        job.Problem ?? (job.Total == 0 ? "counting the files" : Text($"{job.Done:N0} of {job.Total:N0}"));

    private static IEnumerable<string> DescribeOrigin(PermissionReport report)
    {
        if (report.Follows is { } follows) yield return follows ? "It follows its parent." : "It has its own ACL.";
        if (report.LimitedBy is not { } top) yield break;

        yield return PathNames.Of(top).SequenceEqual(PathNames.Of(report.Path))
            ? "Nobody gets more below it than this ACL gives."
            : $"Nobody gets more than the ACL of {top} gives.";
    }

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);

    private static string Word(AccessLevel level) => level == AccessLevel.None ? "no access" : level.ToString().ToLowerInvariant();

    private static string May(AccessLevel level) =>
        level == AccessLevel.Write ? "may read and write" : level == AccessLevel.Read ? "may only read" : "cannot open";

    private static string Explain(KeptReason reason) => reason switch
    {
        KeptReason.Private => "it has its own ACL, so nobody was added; change it by its own path",
        KeptReason.Share => "it is another share",
        KeptReason.HardLink => "it has a hard link elsewhere",
        _ => "its ACL is full",
    };
}
