using System.Buffers.Binary;

namespace Gateway.Replication.Rows.History;

/// <summary>
/// How much of a volume's history is kept. Without this row no history is kept:
/// <code>
/// 00 'f'   floor (4) | its run (4) | its second (8) | window in seconds (4) | sliced before (4) | first run (4) | kinds of rows (32)
/// </code>
/// </summary>
/// <param name="Floor">Number of the oldest moment that can be read. It never goes back.</param>
/// <param name="FloorRun">The run with its old values.</param>
/// <param name="FloorSecond">Since 1970: the second of the oldest moment that can be found by a time.</param>
/// <param name="WindowSeconds">How long the history is kept, in seconds in which the volume was served.</param>
/// <param name="SlicedBefore">Earlier runs are in slices, so a copy that lacks them can load them.</param>
/// <param name="Kinds">The first bytes of the keys of rows with history.</param>
public sealed record HistoryRow(uint Floor, uint FloorRun, long FloorSecond, uint WindowSeconds, uint SlicedBefore, RowKinds Kinds)
{
    private const int KindsAt = 28;
    private const int ValueBytes = KindsAt + RowKinds.Bytes;

    /// <summary>Earlier runs are not needed. It is before the run of the floor if a snapshot is.</summary>
    public uint FirstRun { get; init; } = FloorRun;

    public static ReadOnlySpan<byte> Key => StoreKeys.HistoryFloor;

    public byte[] ToValue()
    {
        var value = new byte[ValueBytes];
        BinaryPrimitives.WriteUInt32LittleEndian(value, Floor);
        BinaryPrimitives.WriteUInt32LittleEndian(value.AsSpan(4), FloorRun);
        BinaryPrimitives.WriteInt64LittleEndian(value.AsSpan(8), FloorSecond);
        BinaryPrimitives.WriteUInt32LittleEndian(value.AsSpan(16), WindowSeconds);
        BinaryPrimitives.WriteUInt32LittleEndian(value.AsSpan(20), SlicedBefore);
        BinaryPrimitives.WriteUInt32LittleEndian(value.AsSpan(24), FirstRun);
        Kinds.Write(value.AsSpan(KindsAt));
        return value;
    }

    /// <summary>Null when the volume keeps no history.</summary>
    public static HistoryRow? Find(IRowReader rows) => rows.TryGet(Key, out var value) ? Read(value) : null;

    /// <exception cref="InvalidDataException">The value has an unknown format.</exception>
    public static HistoryRow Read(ReadOnlySpan<byte> value)
    {
        if (value.Length != ValueBytes)
            throw new InvalidDataException("The row of the history settings has an invalid length.");
        return new HistoryRow(
            BinaryPrimitives.ReadUInt32LittleEndian(value),
            BinaryPrimitives.ReadUInt32LittleEndian(value[4..]),
            BinaryPrimitives.ReadInt64LittleEndian(value[8..]),
            BinaryPrimitives.ReadUInt32LittleEndian(value[16..]),
            BinaryPrimitives.ReadUInt32LittleEndian(value[20..]),
            RowKinds.Read(value[KindsAt..]))
        {
            FirstRun = BinaryPrimitives.ReadUInt32LittleEndian(value[24..]),
        };
    }
}
