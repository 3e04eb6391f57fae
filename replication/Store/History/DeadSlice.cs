using System.Buffers.Binary;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Slices;

namespace Gateway.Replication.Store.History;

/// <summary>
/// A slice that no file refers to any more, and that the history may need:
/// <code>
/// 00 'd' moment of death (4) slice (16)   length (4)
/// </code>
/// Its row among the live slices stays, so the nodes keep and heal it like any other.
/// </summary>
/// <param name="Death">Number of the moment in which the last reference went.</param>
internal readonly record struct DeadSlice(uint Death, SliceRef Slice)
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

    public static byte[] Value(int length)
    {
        var value = new byte[4];
        BinaryPrimitives.WriteInt32LittleEndian(value, length);
        return value;
    }

    /// <summary>Up to <paramref name="countMax"/> slices that no view of the history needs.</summary>
    /// <param name="rows">The present rows.</param>
    /// <param name="next">The key to begin with. Where to go on later.</param>
    /// <param name="countMax">How many, at most.</param>
    public static List<DeadSlice> FindFree(IRowReader rows, ref byte[] next, int countMax)
    {
        var floor = HistoryRow.Find(rows)?.Floor ?? uint.MaxValue;
        var named = SnapshotTable.Read(rows);
        var found = new List<DeadSlice>();
        var last = default(DeadSlice);
        using var cursor = rows.OpenCursor();
        for (var more = cursor.Seek(next); more && found.Count < countMax; more = cursor.MoveNext())
        {
            // A slice that died in a moment belongs to the moments before it.
            if (!TryRead(cursor, out var dead) || dead.Death > floor) break;
            last = dead;
            if (!named.Need(dead.Slice.Id, dead.Death)) found.Add(dead);
        }

        if (last != default) next = Key(last.Death, last.Slice.Id);
        return found;
    }

    /// <summary>The lowest floor that frees so many bytes, or all that a floor can free. 0 if there is nothing to free.</summary>
    public static uint FindFloorFreeing(IRowReader rows, long bytes)
    {
        var named = SnapshotTable.Read(rows);
        var floor = 0u;
        using var cursor = rows.OpenCursor();
        for (var more = cursor.Seek(KeyPrefix); more && bytes > 0 && TryRead(cursor, out var dead); more = cursor.MoveNext())
        {
            if (named.Need(dead.Slice.Id, dead.Death)) continue;
            floor = dead.Death;
            bytes -= dead.Slice.Length;
        }

        return floor;
    }

    public static bool TryRead(IRowCursor cursor, out DeadSlice dead)
    {
        var isDead = cursor.Key.Length == KeyBytes && cursor.Key.StartsWith(KeyPrefix);
        dead = isDead
            ? new DeadSlice(
                BinaryPrimitives.ReadUInt32BigEndian(cursor.Key[2..]),
                new SliceRef(SystemRows.ReadSliceId(cursor.Key[6..]), BinaryPrimitives.ReadInt32LittleEndian(cursor.Value), 0))
            : default;
        return isDead;
    }
}
