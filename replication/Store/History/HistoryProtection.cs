using System.Buffers.Binary;
using Gateway.Replication.Rows;

namespace Gateway.Replication.Store.History;

/// <summary>
/// Which part of the history does not give way to a shortage (ADR 70). Without this row, all of it does:
/// <code>
/// 00 'g'   released through (4) | for each flooding author: id (8)
/// </code>
/// </summary>
/// <param name="ReleasedThrough">What was replaced or deleted in the moment with this number, or earlier, is no longer protected.</param>
/// <param name="Flooders">The authors whose scratch files give way to everybody.</param>
public sealed record HistoryProtection(uint ReleasedThrough, IReadOnlyList<ulong> Flooders)
{
    /// <summary>In seconds in which the volume is served. It covers a weekend on which nobody looks.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromDays(3);

    /// <summary>A volume without the row.</summary>
    internal static HistoryProtection Off { get; } = new(uint.MaxValue, []);

    public static bool IsOn(IRowReader rows) => rows.TryGet(StoreKeys.HistoryProtection, out _);

    internal static HistoryProtection Read(IRowReader rows)
    {
        if (!rows.TryGet(StoreKeys.HistoryProtection, out var value)) return Off;
        if (value.Length % 8 != 4) throw new InvalidDataException("The row of the history's protection has an invalid length.");

        var flooders = new ulong[value.Length / 8];
        for (var at = 0; at < flooders.Length; at++) flooders[at] = BinaryPrimitives.ReadUInt64LittleEndian(value[(4 + 8 * at)..]);
        return new HistoryProtection(BinaryPrimitives.ReadUInt32LittleEndian(value), flooders);
    }

    /// <summary>The class in whose sum a slice counts.</summary>
    internal RetentionClass ClassOf(in DeadSlice dead) =>
        dead.Death <= ReleasedThrough && dead.Retention != RetentionClass.Superseded ? RetentionClass.Released : dead.Retention;

    internal void Put(MutationContext context)
    {
        var value = new byte[4 + 8 * Flooders.Count];
        BinaryPrimitives.WriteUInt32LittleEndian(value, ReleasedThrough);
        foreach (var (at, author) in Flooders.Index()) BinaryPrimitives.WriteUInt64LittleEndian(value.AsSpan(4 + 8 * at), author);
        context.Put(StoreKeys.HistoryProtection, value);
    }
}
