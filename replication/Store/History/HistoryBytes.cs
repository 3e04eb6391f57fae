using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;

namespace Gateway.Replication.Store.History;

/// <summary>Size of the slices that only the history needs.</summary>
/// <param name="Window">No snapshot needs them, so they can be given up at any time.</param>
/// <param name="Named">A snapshot needs them.</param>
/// <param name="Alone">By name: what would be free without this name, once the window has passed.</param>
public sealed record HistoryBytes(long Window, long Named, IReadOnlyDictionary<string, long> Alone)
{
    public static HistoryBytes None { get; } = new(0, 0, new Dictionary<string, long>());

    public static HistoryBytes Count(IRowReader rows)
    {
        var all = Snapshot.ReadAll(rows);
        var moments = new SnapshotTable(all);
        var (window, named, alone) = (0L, 0L, new long[all.Count]);
        using var cursor = rows.OpenCursor();
        for (var more = cursor.Seek(DeadSlice.KeyPrefix); more && DeadSlice.TryRead(cursor, out var dead); more = cursor.MoveNext())
        {
            var (first, end) = moments.FindNeeding(dead.Slice.Id, dead.Death);
            if (first < end) named += dead.Slice.Length;
            else window += dead.Slice.Length;
            if (end - first == 1) alone[first] += dead.Slice.Length;
        }

        return new HistoryBytes(window, named, all.Index().ToDictionary(one => one.Item.Name, one => alone[one.Index]));
    }
}
