using System.Buffers.Binary;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Slices;

namespace Gateway.Replication.Store.History;

/// <summary>
/// A slice that no file refers to any more, and that the history may need:
/// <code>
/// 00 'd' moment of death (4) slice (16)   length (4) | retention class (8), unless it is protected
/// </code>
/// Its row among the live slices stays, so the nodes keep and heal it like any other.
/// </summary>
/// <param name="Death">Number of the moment in which the last reference went.</param>
internal readonly record struct DeadSlice(uint Death, SliceRef Slice, RetentionClass Retention = default)
{
    private const int KeyBytes = 2 + 4 + SliceId.Bytes;

    public static ReadOnlySpan<byte> KeyPrefix => StoreKeys.DeadSlice;

    public static byte[] Key(uint death, SliceId slice)
    {
        var key = new byte[KeyBytes];
        KeyPrefix.CopyTo(key);
        BinaryPrimitives.WriteUInt32BigEndian(key.AsSpan(2), death);
        SystemRows.WriteSliceId(slice, key.AsSpan(6));
        return key;
    }

    public static byte[] Value(int length, RetentionClass retention = default)
    {
        var value = new byte[retention == RetentionClass.Protected ? 4 : 4 + 8];
        BinaryPrimitives.WriteInt32LittleEndian(value, length);
        if (value.Length > 4) BinaryPrimitives.WriteUInt64LittleEndian(value.AsSpan(4), retention.Value);
        return value;
    }

    public static DeadSlice? Find(IRowReader rows, uint death, SliceId slice) =>
        rows.TryGet(Key(death, slice), out var value) ? Read(death, slice, value) : null;

    /// <summary>Of the next <paramref name="countMax"/> slices that the floor has passed, those that no snapshot needs.</summary>
    /// <param name="rows">The present rows.</param>
    /// <param name="next">The key to begin with. Where to go on later; null at the floor.</param>
    public static List<DeadSlice> FindFree(IRowReader rows, ref byte[]? next, int countMax)
    {
        var floor = HistoryRow.Find(rows)?.Floor ?? uint.MaxValue;
        var named = SnapshotTable.Read(rows);
        var found = new List<DeadSlice>();
        using var cursor = rows.OpenCursor();
        var more = cursor.Seek(next);

        // A slice that died in a moment belongs to the moments before it.
        for (next = null; next is null && more && TryRead(cursor, out var dead) && dead.Death <= floor; more = cursor.MoveNext())
        {
            if (countMax-- == 0) next = cursor.Key.ToArray();
            else if (!named.Need(dead.Slice.Id, dead.Death)) found.Add(dead);
        }

        return found;
    }

    /// <summary>The number of the first moment after this one in which a slice has died; null if there is none.</summary>
    public static uint? FindDeathAfter(IRowReader rows, uint moment)
    {
        using var cursor = rows.OpenCursor();
        return moment < uint.MaxValue && cursor.Seek(Key(moment + 1, default)) && TryRead(cursor, out var dead) ? dead.Death : null;
    }

    /// <summary>The lowest floor that frees so many bytes, or all that a floor can free. 0 if there is nothing to free.</summary>
    public static uint FindFloorFreeing(IRowReader rows, long bytes, uint floorMax)
    {
        var named = SnapshotTable.Read(rows);
        var floor = 0u;
        using var cursor = rows.OpenCursor();
        for (var more = cursor.Seek(KeyPrefix); more && bytes > 0 && TryRead(cursor, out var dead); more = cursor.MoveNext())
        {
            if (dead.Death > floorMax) break;
            if (dead.Retention == RetentionClass.Dropped || named.Need(dead.Slice.Id, dead.Death)) continue;
            floor = dead.Death;
            bytes -= dead.Slice.Length;
        }

        return floor;
    }

    public static bool TryRead(IRowCursor cursor, out DeadSlice dead)
    {
        var isDead = cursor.Key.Length == KeyBytes && cursor.Key.StartsWith(KeyPrefix);
        dead = isDead
            ? Read(BinaryPrimitives.ReadUInt32BigEndian(cursor.Key[2..]), SystemRows.ReadSliceId(cursor.Key[6..]), cursor.Value)
            : default;
        return isDead;
    }

    private static DeadSlice Read(uint death, SliceId slice, ReadOnlySpan<byte> value) => new(
        death,
        new SliceRef(slice, BinaryPrimitives.ReadInt32LittleEndian(value), 0),
        value.Length > 4 ? new RetentionClass(BinaryPrimitives.ReadUInt64LittleEndian(value[4..])) : RetentionClass.Protected);
}
