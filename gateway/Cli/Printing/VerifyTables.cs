using Gateway.Cluster.Reports;
using Spectre.Console;

namespace Gateway.Cli.Printing;

/// <summary>Prints the result of a verification as text.</summary>
internal static class VerifyTables
{
    private const int DifferencesShownMax = 50;

    public static void Write(IAnsiConsole console, VerifyReport report)
    {
        var read = StatusTables.Size(report.BytesRead);
        console.Print($"{report.SlicesChecked} slices and {report.EntriesChecked} journal entries on every node, {read} read");
        if (report.SlicesSpilled > 0) console.Print($"{report.SlicesSpilled} of the slices are also in the journal");
        foreach (var difference in report.Differences.Take(DifferencesShownMax))
        {
            if (difference.Node.Length == 0) console.Print($"[red]{difference.What}[/]: {difference.Problem}");
            else console.Print($"[red]{difference.Node}[/] {difference.What}: {difference.Problem}");
        }

        if (report.Differences.Count > DifferencesShownMax)
            console.Print($"… and {report.Differences.Count - DifferencesShownMax} more");
        if (report.File is { } file) Write(console, file);
        else if (report.FilesChecked > 0)
            console.Print($"{report.FilesChecked} files and directories, with their content");
        console.MarkupLine(report.Clean ? "[green]clean[/]" : "[red]differences found[/]");
    }

    private static void Write(IAnsiConsole console, FileReport file)
    {
        console.Print(
            $"{file.Type}, {file.Bytes} bytes, SHA-256 {file.Sha256 ?? "unknown: the file changed, is unreadable or is mostly holes"}");
        foreach (var copy in file.Copies)
        {
            var has = copy.State switch
            {
                "equal" => copy.Sha256 ?? "equal",
                "witness" => "keeps no content (witness)",
                "unknown" => "unreachable",
                _ => "differs",
            };
            console.Print($"  {copy.Node}: {has}");
        }

        console.WriteLine(file.Equal ? "equal on all nodes" : "not equal on all nodes");
    }
}
