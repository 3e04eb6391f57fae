using System.Globalization;
using Gateway.Cluster.Reports;
using Gateway.Replication.Owner.Spreading;
using Gateway.Settings;
using Spectre.Console;

namespace Gateway.Cli.Printing;

/// <summary>Prints the layout of a spread volume as text.</summary>
internal static class LayoutTables
{
    private const int BarColumns = 10;

    public static void WriteSummary(IAnsiConsole console, VolumeReport volume)
    {
        if (volume is { Layout: null, Disks: 1 }) console.MarkupLine($"  {LayoutStatus.OneDisk}");
        if (volume.Layout is not { } layout) return;
        if (layout.Nodes.Count == 0)
        {
            console.Print($"  {Describe(layout)}; its content is being counted");
            return;
        }

        var content = layout.CopiedBytes + layout.CodedBytes;
        var ratio = content == 0 ? "" : string.Create(CultureInfo.InvariantCulture, $" ({(double)layout.DiskBytes / content:0.00})");
        console.Print($"  {Size(content)} of content on {Size(layout.DiskBytes)} of disk{ratio}");
        console.Print($"  {Describe(layout)}: {Size(layout.CodedBytes)} coded, {Size(layout.CopiedBytes)} in copies");
        var voters = CountText.Format(layout.Nodes.Count(node => node.Votes), "voter");
        var journal = $"its journal {Math.Max(0, layout.JournalSurvives)} ({voters})";
        if (layout.Survives < 0) console.MarkupLine("  [red]some content cannot be read: see nasgate alert list[/]");
        else console.Print($"  survives {CountText.Format(layout.Survives, layout.Domain)}; {journal}");
        if (layout.Work is { } work) console.Print($"  {Describe(layout, work)}");
        foreach (var warning in layout.Warnings) console.Print($"  [yellow]{warning}[/]");
    }

    /// <summary>False if the volume is not spread, or has not been counted yet.</summary>
    public static bool TryWriteNodes(IAnsiConsole console, VolumeReport volume)
    {
        if (volume.Layout is not { Nodes.Count: > 0 } layout) return false;

        var table = TextTable.Of("node", "state", "location", "votes", "owed", "used", "free", "full");
        foreach (var node in layout.Nodes)
        {
            var standing = volume.Nodes.FirstOrDefault(other => other.Id == node.Id);
            var state = (standing?.State ?? "down") + (node.State == "active" ? "" : $", {StateOf(node)}");
            var isKnown = standing is { State: not "down" };
            table.AddRow(
                TextTable.Cell(node.Id), state == "up" ? "[green]up[/]" : $"[red]{state}[/]", TextTable.Cell(node.Location),
                node.Votes ? "yes" : "",
                string.Create(CultureInfo.InvariantCulture, $"{standing?.OwedSlices}"), isKnown ? Size(node.UsedBytes) : "",
                isKnown ? Size(node.FreeBytes) : "", isKnown ? Bar(node) : "");
        }

        console.WriteLine();
        console.Write(table);
        console.WriteLine();
        return true;
    }

    /// <summary>Such as "protection 4+2 after 3 days".</summary>
    public static string Describe(string protection, long coldAfterSeconds) => protection.Contains('+', StringComparison.Ordinal)
        ? $"protection {protection} after {AgeOf(coldAfterSeconds)}"
        : $"{protection} {(protection == "1" ? "copy" : "copies")}";

    public static string Describe(LayoutReport layout) => Describe(layout.Protection, layout.ColdAfterSeconds);

    public static string Describe(LayoutReport layout, LayoutWorkReport work)
    {
        var leaving = string.Join(
            ", ", layout.Nodes.Where(node => node is { State: not "active", Trays: > 0 }).Select(node => $"{node.Id} is {node.State}"));
        var verb = work.Reason is "rebuild" or "code" ? work.Reason : "move";
        var pace = work.Waits.Length > 0 ? $"; waiting: {work.Waits}"
            : work.SecondsLeft is { } seconds ? $" at {Size(work.BytesPerSecond)}/s, about {TimeSpan.FromSeconds(seconds):g} left"
            : "";
        return $"{(leaving.Length == 0 ? "" : $"{leaving}: ")}{Size(work.BytesLeft)} of {Size(work.BytesTotal)} to {verb}{pace}";
    }

    private static string StateOf(StorageReport node) => node is { State: "draining", Trays: 0, Votes: false } ? "drained" : node.State;

    private static string AgeOf(long seconds) =>
        seconds % 60 != 0 || seconds == 0 ? CountText.Format(seconds, "second")
        : seconds % 3600 != 0 ? CountText.Format(seconds / 60, "minute")
        : seconds % 86400 != 0 ? CountText.Format(seconds / 3600, "hour")
        : CountText.Format(seconds / 86400, "day");

    private static string Bar(StorageReport node)
    {
        var filled = (int)Math.Round(BarColumns * (double)node.UsedBytes / Math.Max(1, node.UsedBytes + node.FreeBytes));
        return new string('#', filled).PadRight(BarColumns, '.');
    }

    private static string Size(double bytes) => StatusTables.Size(bytes);
}
