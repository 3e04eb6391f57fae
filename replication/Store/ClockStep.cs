using System.Buffers.Binary;
using Gateway.Replication.Rows;

namespace Gateway.Replication.Store;

/// <summary>
/// The last time that the record clock went back by a minute or more:
/// <code>
/// 00 'b'   from (8) | to (8)
/// </code>
/// </summary>
/// <param name="From">Nanoseconds since 1970.</param>
/// <param name="To">The same.</param>
public sealed record ClockStep(long From, long To)
{
    internal const long NotedMin = 60 * StoreLimits.Second;

    private const int ValueBytes = 16;

    /// <summary>When it happened, by the clock afterwards.</summary>
    public DateTimeOffset At => DateTimeOffset.FromUnixTimeSeconds(To / StoreLimits.Second);

    public long Seconds => (From - To) / StoreLimits.Second;

    internal static ReadOnlySpan<byte> Key => StoreKeys.ClockStep;

    /// <summary>Null if it never did.</summary>
    /// <exception cref="InvalidDataException">The value has an unknown format.</exception>
    public static ClockStep? Find(IRowReader rows)
    {
        if (!rows.TryGet(Key, out var value)) return null;
        if (value.Length != ValueBytes) throw new InvalidDataException("The row of the clock's last step has an invalid length.");
        return new ClockStep(BinaryPrimitives.ReadInt64LittleEndian(value), BinaryPrimitives.ReadInt64LittleEndian(value[8..]));
    }

    internal byte[] ToValue()
    {
        var value = new byte[ValueBytes];
        BinaryPrimitives.WriteInt64LittleEndian(value, From);
        BinaryPrimitives.WriteInt64LittleEndian(value.AsSpan(8), To);
        return value;
    }
}
