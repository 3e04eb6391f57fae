using Gateway.Cluster.Extraction;
using static System.FormattableString;

namespace Gateway.Cli.Printing;

/// <summary>The report of <c>extract</c> as text. The summary comes last, so that a long list does not hide it.</summary>
internal static class ExtractText
{
    public static IEnumerable<string> Lines(ExtractReport report)
    {
        foreach (var problem in report.Problems) yield return Describe(problem);
        if (report.ProblemCount > report.Problems.Count) yield return $"... and {report.ProblemCount - report.Problems.Count} more";
        foreach (var warning in report.Warnings) yield return $"Warning: {warning}";

        var copied = List(
            (report.Files, "file"), (report.Directories, "directory"),
            (report.SymbolicLinks, "symbolic link"), (report.HardLinks, "hard link"));
        yield return $"Copied to {report.Target}: {string.Join(", ", copied.Append(StatusTables.Size(report.Bytes)))}.";
        yield return Invariant($"The last change that this node has is from {report.LastChange:u}. Other nodes may have later ones.");

        var omitted = report.NotCopied;
        var lost = List(
            (omitted.Snapshots, "snapshot"), (omitted.Acls, "ACL"), (omitted.Streams, "named stream"),
            (omitted.ExtendedAttributes, "extended attribute list"), (omitted.SpecialFiles, "special file"));
        yield return $"Not copied: {string.Join(", ", lost.Prepend("history"))}.";
        if (omitted.Acls > 0) yield return "Files that had an ACL have a mode that grants no more than the ACL did.";
        if (omitted.Owners > 0) yield return $"Failed to set the owner of {Count(omitted.Owners, "file")}. Only root can keep owners.";
        if (report.JournalDamaged)
        {
            yield return "INCOMPLETE: the journal is damaged, so later changes may be missing. It was applied up to entry "
                + $"{report.AppliedEntry} of {report.LastEntry}.";
        }

        if (report.ProblemCount > 0) yield return $"INCOMPLETE: {Count(report.ProblemCount, "file")} not copied in full; see above.";
        yield return report.Complete ? "No file is incomplete." : "If you have another node's directory, extract it too.";
    }

    private static string Describe(ExtractProblem problem) => problem.Missing is { } missing
        ? $"incomplete: {problem.Path}: {Count(missing.Bytes, "byte")} missing or damaged, the first at offset "
            + $"{missing.Ranges[0].Offset}; saved as {problem.SavedAs}"
        : $"failed: {problem.Path}: {problem.Reason}";

    private static IEnumerable<string> List(params (long Count, string Noun)[] counts) =>
        counts.Where(one => one.Count > 0).Select(one => Count(one.Count, one.Noun));

    private static string Count(long count, string noun) =>
        count == 1 ? $"1 {noun}" : $"{count} {(noun == "directory" ? "directories" : noun + "s")}";
}
