using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Trays;

namespace Gateway.Replication.Store;

/// <summary>Reads the rows of live slices by tray.</summary>
public static class LiveTrays
{
    /// <summary>The trays that have live slices, in ascending order. One search for each. The rows must stay open meanwhile.</summary>
    public static IEnumerable<TrayId> ReadIds(IRowReader rows)
    {
        var first = new SliceRef[1];
        for (SliceId? after = null; SystemRows.ReadLiveSlices(rows, after, first) != 0; after = TrayId.Of(first[0].Id).Last)
            yield return TrayId.Of(first[0].Id);
    }

    public static List<SliceRef> ReadSlices(IRowReader rows, TrayId tray)
    {
        Span<byte> key = stackalloc byte[SystemRows.LiveSliceKeyBytes];
        SystemRows.WriteLiveSliceKey(tray.First, key);
        using var cursor = rows.OpenCursor();
        var slices = new List<SliceRef>();
        for (var found = cursor.Seek(key); found; found = cursor.MoveNext())
        {
            if (!SystemRows.TryReadLiveSlice(cursor.Key, cursor.Value, out var slice) || slice.Id > tray.Last) break;

            slices.Add(slice);
        }

        return slices;
    }
}
