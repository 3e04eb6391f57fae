using Gateway.Replication.Rows;
using Gateway.Replication.Slices;

namespace Gateway.Replication.Store.History;

/// <summary>
/// The slices that the history has given up although its window still reaches them. A row tells them from slices that were lost:
/// <code>
/// 00 'x' slice (16)
/// </code>
/// It goes when the floor passes the <see cref="DeadSlice"/>.
/// </summary>
public static class DroppedSlices
{
    public static bool Contains(IRowReader rows, SliceId slice) => rows.TryGet(KeyOf(slice), out _);

    /// <summary>False if no version can have been dropped, which saves a search.</summary>
    public static bool Exist(IRowReader rows)
    {
        using var cursor = rows.OpenCursor();
        return cursor.Seek(StoreKeys.DroppedSlice) && cursor.Key.StartsWith(StoreKeys.DroppedSlice);
    }

    internal static byte[] KeyOf(SliceId slice)
    {
        var key = new byte[2 + SliceId.Bytes];
        StoreKeys.DroppedSlice.CopyTo(key);
        SystemRows.WriteSliceId(slice, key.AsSpan(2));
        return key;
    }
}
