using System.Buffers.Binary;
using Gateway.Replication.Rows;

namespace Gateway.Replication.Store.History;

/// <summary>
/// How many moments get names by themselves, and stay: one for each hour, day, week and month.
/// <code>
/// 00 'q'   hourly (2) | daily (2) | weekly (2) | monthly (2)
/// </code>
/// </summary>
public sealed record SnapshotSchedule(ushort Hourly, ushort Daily, ushort Weekly, ushort Monthly)
{
    private const int ValueBytes = 8;

    public static SnapshotSchedule None { get; } = new(0, 0, 0, 0);

    private static ReadOnlySpan<byte> Key => StoreKeys.SnapshotSchedule;

    /// <exception cref="InvalidDataException">The value has an unknown format.</exception>
    public static SnapshotSchedule Read(IRowReader rows)
    {
        if (!rows.TryGet(Key, out var value)) return None;
        if (value.Length != ValueBytes) throw new InvalidDataException("The row of the snapshot schedule has an invalid length.");
        return new SnapshotSchedule(
            BinaryPrimitives.ReadUInt16LittleEndian(value),
            BinaryPrimitives.ReadUInt16LittleEndian(value[2..]),
            BinaryPrimitives.ReadUInt16LittleEndian(value[4..]),
            BinaryPrimitives.ReadUInt16LittleEndian(value[6..]));
    }

    /// <summary>Puts the schedule into its row.</summary>
    public sealed class Change(SnapshotSchedule schedule) : SystemMutation
    {
        public override void Execute(MutationContext context)
        {
            var value = new byte[ValueBytes];
            BinaryPrimitives.WriteUInt16LittleEndian(value, schedule.Hourly);
            BinaryPrimitives.WriteUInt16LittleEndian(value.AsSpan(2), schedule.Daily);
            BinaryPrimitives.WriteUInt16LittleEndian(value.AsSpan(4), schedule.Weekly);
            BinaryPrimitives.WriteUInt16LittleEndian(value.AsSpan(6), schedule.Monthly);
            context.Put(Key, value);
        }
    }
}
