using Gateway.Administration.Operations.History;
using Spectre.Console;

namespace Gateway.Cli.Printing;

/// <summary>Prints snapshots as a table.</summary>
internal static class SnapshotTables
{
    public static void Write(IAnsiConsole console, SnapshotList answer)
    {
        var table = TextTable.Of("name", "created", "would free");
        foreach (var one in answer.Items) table.AddRow(TextTable.Cell(one.Name), $"{one.Made:u}", StatusTables.Size(one.Bytes));
        console.Write(table);

        // Content that several snapshots share counts only in the total.
        console.Print($"total: {StatusTables.Size(answer.Bytes)}");
    }
}
