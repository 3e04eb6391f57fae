using Gateway.Cluster.Reports;
using Gateway.Settings;
using Spectre.Console;

namespace Gateway.Cli.Printing;

/// <summary>Prints deleted files as a table.</summary>
internal static class DeletedTables
{
    /// <summary>Prints the times as <c>restore --at</c> takes them.</summary>
    public static void Write(IAnsiConsole console, string path, IReadOnlyList<DeletedReport> deleted, string restoreCommand)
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
                one.IsDirectory ? "" : StatusTables.Size(one.Size),
                TextTable.Cell(one.IsDirectory ? one.Name + "/" : one.Name));
        }

        console.Write(table);
        console.WriteLine($"To restore one: {PlainText.Of(restoreCommand)}");
    }
}
