using System.CommandLine;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.Cluster.Extraction;
using Gateway.Settings;
using static System.FormattableString;

namespace Gateway.Cli.Files;

/// <summary>The command <c>extract</c>. It needs no gateway, control plane or secret.</summary>
internal sealed class ExtractCommand(CommonSettings common)
{
    private readonly Argument<string> _node = Verbs.Argument("NODE-DIR", "the data directory of a stopped node; it is only read");
    private readonly Argument<string> _target = Verbs.Argument("TARGET", "a new or empty directory for the files");
    private readonly Option<string?> _path = Verbs.Option<string?>("--path", "copy only this directory or file of the volume", "PATH");

    private readonly Option<string[]> _with =
        Verbs.Option<string[]>("--with", "another stopped node's directory, for content that the first lacks; repeatable", "DIR");
    private readonly Option<string?> _volume =
        Verbs.Option<string?>("--volume", "the volume's id or its first characters, if the node has several volumes", "ID");

    public Command Extract()
    {
        var command = new Command("extract", "Copy the files out of one node's directory, without a running cluster")
        {
            _node, _target, _with, _volume, _path, common.Json, common.UnusedData,
        };
        command.SetAction(RunAsync);
        return command;
    }

    /// <summary>The report of <c>extract</c> as text. The summary comes last, so that a long list does not hide it.</summary>
    /// <param name="origin">Says which state the files have.</param>
    /// <param name="advice">What to do if some are incomplete.</param>
    public static IEnumerable<string> Describe(ExtractReport report, string origin, string advice)
    {
        foreach (var problem in report.Problems) yield return Describe(problem);
        if (report.ProblemCount > report.Problems.Count) yield return $"... and {report.ProblemCount - report.Problems.Count} more";
        foreach (var warning in report.Warnings) yield return $"Warning: {warning}";

        var copied = List(
            (report.Files, "file"), (report.Directories, "directory"),
            (report.SymbolicLinks, "symbolic link"), (report.HardLinks, "hard link"));
        yield return $"Copied to {report.Target}: {string.Join(", ", copied.Append(StatusTables.Size(report.Bytes)))}.";
        yield return origin;

        var omitted = report.NotCopied;
        var lost = List(
            (omitted.Snapshots, "snapshot"), (omitted.Acls, "ACL"), (omitted.Streams, "named stream"),
            (omitted.ExtendedAttributes, "extended attribute list"), (omitted.SpecialFiles, "special file"));
        yield return $"Not copied: {string.Join(", ", lost.Prepend("history"))}.";
        if (omitted.LeftOutFiles > 0) yield return $"Also not copied: {Count(omitted.LeftOutFiles, "file")} left out of the backup.";
        if (omitted.Acls > 0) yield return "ACLs were converted to modes. Nobody gains access.";
        if (omitted.Owners > 0) yield return $"Failed to set the owner of {Count(omitted.Owners, "file")}. Only root can keep owners.";
        if (report.JournalDamaged)
        {
            yield return "INCOMPLETE: the journal is damaged, so later changes may be missing. It was applied up to entry "
                + $"{report.AppliedEntry} of {report.LastEntry}.";
        }

        if (report.ProblemCount > 0) yield return $"INCOMPLETE: {Count(report.ProblemCount, "file")} not copied in full; see above.";
        yield return report.Complete ? "No file is incomplete." : advice;
    }

    private static string Describe(ExtractProblem problem) => problem.Missing is { } missing
        ? $"incomplete: {problem.Path}: {Count(missing.Bytes, "byte")} missing or damaged, the first at offset "
            + $"{missing.Ranges[0].Offset}; saved as {problem.SavedAs}"
        : $"failed: {problem.Path}: {problem.Reason}";

    private static IEnumerable<string> List(params (long Count, string Noun)[] counts) =>
        counts.Where(one => one.Count > 0).Select(one => Count(one.Count, one.Noun));

    private static string Count(long count, string noun) =>
        count == 1 ? $"1 {noun}" : $"{count} {(noun == "directory" ? "directories" : noun + "s")}";

    private async Task<int> RunAsync(ParseResult parse, CancellationToken stop)
    {
        var (node, target) = (parse.GetRequiredValue(_node), parse.GetRequiredValue(_target));
        if (node.Length == 0 || target.Length == 0) throw new SettingException("NODE-DIR and TARGET must not be empty");

        var others = parse.GetValue(_with) ?? [];
        if (others.Contains("")) throw new SettingException("--with must not be empty");

        var extractor = new Extractor(node, target, parse.GetValue(_volume), parse.GetValue(_path)) { Others = others };
        var report = await extractor.RunAsync(stop);
        var origin = Invariant($"The last change that this node has is from {report.LastChange:u}. Other nodes may have later ones.");
        Output.Write(
            parse.GetValue(common.Json), report, Describe(report, origin, "If you have another node's directory, extract it too."));
        return report.Complete ? ExitCode.Success : ExitCode.Failure;
    }
}
