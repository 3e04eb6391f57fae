using Gateway.MemoryStores;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;

namespace Gateway.Simulation.History;

/// <summary>
/// Makes rows in memory outlive their process: copies what was published, old values included, and nothing that was staged.
/// </summary>
internal static class PublishedCopy
{
    public static IRowStore Of(IRowStore rows)
    {
        var copy = new MemoryRowStore();
        using var published = rows.OpenSnapshot();

        // Rows without a position come from a rebuild that did not end.
        if (published.Position.Index == 0) return copy;

        using (var cursor = published.OpenCursor()) copy.Apply(new RowBatchReader(Read(cursor)), default);
        var open = Moment.FindPresent(published).Run;
        if (published.OpenRun(open) is { } oldValues) copy.StageRun(open, new RowBatchReader(Read(oldValues)));
        copy.Apply(default, published.Position);
        for (uint run = 0; run < open; run++)
        {
            if (published.OpenRun(run) is { } full) copy.AddRun(run, [Read(full)]);
        }

        return copy;
    }

    private static byte[] Read(IRowCursor cursor)
    {
        var writer = new RowBatchWriter();
        for (var more = cursor.Seek(default); more; more = cursor.MoveNext()) writer.Put(cursor.Key, cursor.Value);
        return writer.Written.ToArray();
    }
}
