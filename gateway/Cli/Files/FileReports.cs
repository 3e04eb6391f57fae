using System.Text;
using Gateway.Administration.Api.Files;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.FileSystem;

namespace Gateway.Cli.Files;

/// <summary>Prints listings, searches and what takes the space.</summary>
internal static class FileReports
{
    private const string Titles = "modified,owner,size,,name";

    /// <param name="order">Null for the order of bytes in the table, and that of creation in JSON.</param>
    public static void PrintListing(Invocation run, List<FileEntry> entries, EntryOrder? order)
    {
        if (order is null)
        {
            run.Print(entries, Titles, entries.OrderBy(entry => entry.Name, StringComparer.Ordinal).Select(Row));
            return;
        }

        var buffer = new byte[EntryOrder.KeyBytesMax];
        var sorted = entries.OrderBy(KeyOf, order).ToList();
        run.Print(sorted, Titles, sorted.Select(Row));

        byte[] KeyOf(FileEntry entry)
        {
            // A name that is not UTF-8 has grown by its replacement characters.
            var name = Encoding.UTF8.GetBytes(entry.Name);
            var cut = name.AsSpan(0, Math.Min(name.Length, FileSystemLimits.NameBytesMax));
            return order.KeyOf(buffer, cut, entry.Type, entry.Bytes, entry.Modified.ToUnixTimeSeconds(), 0).ToArray();
        }
    }

    public static void PrintFound(Invocation run, EntryPage page)
    {
        run.Print(page, Titles, page.Items.Select(Row));
        if (page.Next is not null) Console.Error.WriteLine($"nasgate: these are the first {page.Items.Count} of {page.Total}; see --limit");
        WarnOfGaps(page.Skipped, page.IsComplete);
    }

    public static void PrintSpace(Invocation run, SpaceReport report)
    {
        var rows = report.Items.Select(item => new object?[] { StatusTables.Size(item.Bytes), item.Files, NameOf(item.Name, item.Type) });
        run.Print(report, "size,files,name", rows.Append([StatusTables.Size(report.Bytes), report.Files, "(total)"]));
        WarnOfGaps(report.Skipped, report.IsComplete);
    }

    private static string NameOf(string name, InodeType type) => type == InodeType.Directory ? name + "/" : name;

    private static object?[] Row(FileEntry one) =>
        [one.Modified, one.Owner, one.Type == InodeType.Directory ? "" : StatusTables.Size(one.Bytes), one.Fate,
         NameOf(one.Name, one.Type)];

    private static void WarnOfGaps(int skipped, bool isComplete)
    {
        if (skipped > 0) Console.Error.WriteLine($"nasgate: directories that you may not open are left out: {skipped}");
        if (!isComplete) Console.Error.WriteLine("nasgate: the time ran out, so this is incomplete; try a directory further down");
    }
}
