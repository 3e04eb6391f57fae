using System.Buffers.Binary;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Slices;
using Gateway.Replication.Trays;

namespace Gateway.Replication.Store.History;

/// <summary>
/// Gives snapshots their marks. A mark comes from the rows, because the ids of slices do not grow with time while several trays are open.
/// Earlier versions took the id of a new slice, so their marks in trays may be too low. A row tells those apart:
/// <code>
/// 00 'e'   moment (4)     the marks of the snapshots up to this one are right
/// </code>
/// </summary>
public static class SnapshotMarks
{
    /// <summary>The snapshots that may have lost content, because their marks are doubtful or had to be raised.</summary>
    public static List<Snapshot> FindSuspects(IRowReader rows) =>
        [.. Snapshot.ReadAll(rows).Where(named => named.Mark is { Epoch: > 0, Sequence: 0 }), .. FindDoubtful(rows)];

    /// <summary>Returns the mark for a snapshot of the present moment.</summary>
    internal static SliceId Take(MutationContext context, uint moment)
    {
        // The row is about to cover them.
        Raise(context);
        var mark = FindAboveAll(context);
        if (!IsInTray(mark)) return mark;

        Span<byte> value = stackalloc byte[4];
        BinaryPrimitives.WriteUInt32LittleEndian(value, moment);
        context.Put(StoreKeys.RightMarks, value);
        return mark;
    }

    /// <summary>No snapshot needs a slice with this id or a higher one.</summary>
    internal static SliceId FindHighest(IRowReader rows) =>
        FindDoubtful(rows).Count > 0 ? Snapshot.Open : Snapshot.ReadAll(rows).Select(named => named.Mark).DefaultIfEmpty().Max();

    /// <summary>The snapshots that an earlier version has left without a mark, or with one that may be too low.</summary>
    internal static List<Snapshot> FindDoubtful(IRowReader rows)
    {
        var right = rows.TryGet(StoreKeys.RightMarks, out var value) ? BinaryPrimitives.ReadUInt32LittleEndian(value) : -1L;
        return Snapshot.ReadAll(rows).FindAll(named => named.Mark == Snapshot.Open || named.Number > right && IsInTray(named.Mark));
    }

    /// <summary>Lets the doubtful snapshots hold every slice of the epoch of their mark; without a mark, of the present epoch.</summary>
    internal static void Raise(MutationContext context)
    {
        foreach (var named in FindDoubtful(context))
        {
            var epoch = named.Mark == Snapshot.Open ? context.Epoch : named.Mark.Epoch;
            context.Put(Snapshot.KeyOf(named.Name), (named with { Mark = new SliceId(epoch + 1, 0) }).ToValue());
        }
    }

    private static bool IsInTray(SliceId mark) => !TrayId.Of(mark).BeganOnMembers;

    // The lowest id above those of all slices that have a row. A cursor cannot go back, so half of the rest is left out at a time.
    private static SliceId FindAboveAll(MutationContext rows)
    {
        Span<byte> key = stackalloc byte[SystemRows.LiveSliceKeyBytes];
        using var cursor = rows.OpenCursor();
        var (low, high) = (UInt128.Zero, UInt128.MaxValue);
        while (low < high)
        {
            var middle = low + (high - low) / 2;
            SystemRows.WriteLiveSliceKey(IdOf(middle), key);
            if (cursor.Seek(key) && SystemRows.TryReadLiveSliceKey(cursor.Key, out var id)) low = new UInt128(id.Epoch, id.Sequence) + 1;
            else high = middle;
        }

        return IdOf(low);
    }

    private static SliceId IdOf(UInt128 number) => new((ulong)(number >> 64), (ulong)(number & ulong.MaxValue));
}
