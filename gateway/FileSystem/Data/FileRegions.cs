using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Data;

/// <summary>Ascending ranges of a file, whose extents are read in pages.</summary>
internal sealed class FileRegions(IReadOnlyList<(long From, long To)> ranges)
{
    public static FileRegions Whole { get; } = new([(0, long.MaxValue)]);

    /// <summary>The next extents from an offset on. A page that is not full is the last.</summary>
    public List<Extent> ReadPage(IRowReader rows, ulong number, long from)
    {
        var page = new List<Extent>();
        foreach (var range in ranges.SkipWhile(range => range.To <= from).TakeWhile(_ => page.Count < Relocation.ExtentsMax))
            ExtentRows.Collect(rows, number, Math.Max(from, range.From), range.To, Relocation.ExtentsMax, page);
        return page;
    }

    /// <summary>Each page is from its own short snapshot.</summary>
    public IEnumerable<List<Extent>> ReadPages(IVolumeStore store, ulong number, CancellationToken cancellation)
    {
        for (long from = 0; ;)
        {
            cancellation.ThrowIfCancellationRequested();
            List<Extent> page;
            using (var rows = store.OpenSnapshot()) page = ReadPage(rows, number, from);
            yield return page;
            if (page.Count < Relocation.ExtentsMax) yield break;
            from = page[^1].End;
        }
    }
}
