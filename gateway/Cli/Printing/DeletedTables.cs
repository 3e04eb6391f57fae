using Gateway.Admin;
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
            console.MarkupLineInterpolated($"no deleted files found in {path}");
            return;
        }

        var table = TextTable.Of("deleted at", "size", "name");
        foreach (var one in deleted)
        {
            var name = PlainText.Of(one.Name);
            table.AddRow(
                PointInTimeText.Format(one.At.ToUnixTimeSeconds()),
                one.IsDirectory ? "" : StatusTables.Size(one.Size),
                Markup.Escape(one.IsDirectory ? name + "/" : name));
        }

        console.Write(table);
        console.WriteLine($"To restore one: {PlainText.Of(restoreCommand)}");
    }
}
