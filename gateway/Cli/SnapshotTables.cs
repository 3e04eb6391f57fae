using Gateway.Operations;
using Spectre.Console;

namespace Gateway.Cli;

/// <summary>Prints snapshots for people.</summary>
internal static class SnapshotTables
{
    public static void Write(IAnsiConsole console, SnapshotList answer)
    {
        var table = TextTable.Of("name", "made", "would free");
        foreach (var one in answer.Items) table.AddRow(Markup.Escape(one.Name), $"{one.Made:u}", StatusTables.Size(one.Bytes));
        console.Write(table);

        // What several snapshots need is not freed with one of them.
        console.MarkupLineInterpolated($"all together: {StatusTables.Size(answer.Bytes)}");
    }
}
