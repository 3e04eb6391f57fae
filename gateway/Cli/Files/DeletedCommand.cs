using System.CommandLine;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.Cluster.Reports;
using Gateway.Settings;
using Spectre.Console;

namespace Gateway.Cli.Files;

/// <summary>The command <c>deleted</c>.</summary>
internal sealed class DeletedCommand(Verbs verbs)
{
    private readonly Argument<string> _path = new("PATH")
    {
        Description = "a directory, from the root of the volume",
        DefaultValueFactory = _ => "/",
    };

    private readonly Option<long?> _since =
        ValueOptions.Time("--since", "only files deleted since this time, such as 2h (ago) or yesterday");

    public Command Deleted() =>
        verbs.Make("deleted", "List the files that were deleted from a directory", [_path, _since, verbs.Volume, verbs.Json], RunAsync);

    private async Task RunAsync(Invocation run)
    {
        var (path, first) = (run.Get(_path), run.Get(_since) ?? 0);
        var deleted = await run.AskAsync<List<DeletedReport>>($"GET volumes/{run.Volume}/deleted?path={path}");
        var shown = deleted.Where(one => one.At.ToUnixTimeSeconds() >= first).ToList();
        var restore = run.FormatVolumeCommand($"restore {ShellWord.Quote(path.TrimEnd('/') + "/")}NAME --at TIME");
        run.Show(shown, console => WriteTable(console, path, shown, restore));
    }

    /// <summary>Prints the times as <c>restore --at</c> takes them.</summary>
    private static void WriteTable(IAnsiConsole console, string path, List<DeletedReport> deleted, string restoreCommand)
    {
        if (deleted.Count == 0)
        {
            console.Print($"no deleted files found in {path}");
            return;
        }

        var table = TextTable.Of("deleted at", "size", "name");
        foreach (var one in deleted)
        {
            table.AddRow(
                PointInTimeText.Format(one.At.ToUnixTimeSeconds()),
                one.IsDirectory ? "" : one.IsDropped ? "dropped" : StatusTables.Size(one.Size),
                TextTable.Cell(one.IsDirectory ? one.Name + "/" : one.Name));
        }

        console.Write(table);
        console.WriteLine($"To restore one: {PlainText.Of(restoreCommand)}");
    }
}
