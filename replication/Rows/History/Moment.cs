using System.Buffers.Binary;

namespace Gateway.Replication.Rows.History;

/// <summary>
/// A second in which something changed. The rows as they were at its end can be read. Two rows of the store say which there are:
/// <code>
/// 00 'm'               second (8) | number (4) | served (4) | run (4)     the present moment
/// 00 't' ~second (8)                number (4) | served (4) | run (4)     the moments of the history
/// </code>
/// Seconds in keys are inverted, so that the first key that is not less than a time is the last moment before it.
/// </summary>
/// <param name="Second">Since 1970, by the owner's clock. A clock that goes back gives its seconds to new moments.</param>
/// <param name="Number">Grows by one from moment to moment, whatever the clock does.</param>
/// <param name="ServedSeconds">How long the volume had been served. The length of the window is counted in it.</param>
/// <param name="Run">The run that takes the old values of this moment and the following ones.</param>
public readonly record struct Moment(long Second, uint Number, uint ServedSeconds, uint Run)
{
    private const int KeyBytes = 10;
    private const int ValueBytes = 12;
    private const int PresentBytes = 8 + ValueBytes;

    public static ReadOnlySpan<byte> KeyPrefix => StoreKeys.Moment;

    public static ReadOnlySpan<byte> PresentKey => StoreKeys.PresentMoment;

    /// <summary>The key of the moment of a second.</summary>
    public static byte[] KeyOf(long second)
    {
        var key = new byte[KeyBytes];
        KeyPrefix.CopyTo(key);
        BinaryPrimitives.WriteUInt64BigEndian(key.AsSpan(2), ~(ulong)second);
        return key;
    }

    /// <summary>The rows that make the moment the present one.</summary>
    public (byte[] Key, byte[] Value)[] ToRows()
    {
        var present = new byte[PresentBytes];
        BinaryPrimitives.WriteInt64LittleEndian(present, Second);
        BinaryPrimitives.WriteUInt32LittleEndian(present.AsSpan(8), Number);
        BinaryPrimitives.WriteUInt32LittleEndian(present.AsSpan(12), ServedSeconds);
        BinaryPrimitives.WriteUInt32LittleEndian(present.AsSpan(16), Run);
        return [(KeyOf(Second), present[8..]), (PresentKey.ToArray(), present)];
    }

    public static bool TryRead(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, out Moment moment)
    {
        var isMoment = key.Length == KeyBytes && key.StartsWith(KeyPrefix) && value.Length == ValueBytes;
        moment = isMoment ? Read((long)~BinaryPrimitives.ReadUInt64BigEndian(key[2..]), value) : default;
        return isMoment;
    }

    /// <summary>Reads the value of the row that says which moment is the present one.</summary>
    public static Moment ReadPresent(ReadOnlySpan<byte> value) => value.Length == PresentBytes
        ? Read(BinaryPrimitives.ReadInt64LittleEndian(value), value[8..])
        : throw new InvalidDataException("The row of the present moment has an invalid length.");

    /// <summary>The present moment. Its number is 0 if there is none.</summary>
    public static Moment FindPresent(IRowReader rows) => rows.TryGet(PresentKey, out var value) ? ReadPresent(value) : default;

    /// <summary>Finds the moment whose end shows the rows as they were at a time: everything that was answered before it.</summary>
    /// <remarks>Moments that are later than the present one are from before the clock went back, and are not found.</remarks>
    public static bool TryFindBefore(IRowReader rows, long second, out Moment moment) =>
        TrySeekBefore(rows, Math.Min(second, FindPresent(rows).Second + 1), out moment);

    /// <summary>
    /// Finds the first moment for which something is true. It must be true for all later moments too, so half of the rest is left out at a
    /// time.
    /// </summary>
    public static bool TryFindFirst(IRowReader rows, Func<Moment, bool> isTrue, out Moment moment)
    {
        var (fails, holds) = (0L, FindPresent(rows).Second + 1);
        while (holds - fails > 1)
        {
            var middle = fails + (holds - fails) / 2;
            if (TrySeekBefore(rows, middle, out var found) && isTrue(found)) holds = middle;
            else fails = middle;
        }

        return TrySeekBefore(rows, holds, out moment) && isTrue(moment);
    }

    private static bool TrySeekBefore(IRowReader rows, long second, out Moment moment)
    {
        moment = default;
        using var cursor = rows.OpenCursor();
        return second > 0 && cursor.Seek(KeyOf(second - 1)) && TryRead(cursor.Key, cursor.Value, out moment);
    }

    private static Moment Read(long second, ReadOnlySpan<byte> value) => new(
        second,
        BinaryPrimitives.ReadUInt32LittleEndian(value),
        BinaryPrimitives.ReadUInt32LittleEndian(value[4..]),
        BinaryPrimitives.ReadUInt32LittleEndian(value[8..]));
}
