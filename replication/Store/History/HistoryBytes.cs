using System.Collections.Immutable;
using System.Runtime.InteropServices;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;

namespace Gateway.Replication.Store.History;

/// <summary>Size of the slices that only the history needs.</summary>
/// <param name="Named">A snapshot needs them.</param>
/// <param name="Alone">By name: what would be free without this name, once the window has passed.</param>
public sealed record HistoryBytes(long Named, IReadOnlyDictionary<string, long> Alone)
{
    public static HistoryBytes None { get; } = new(0, new Dictionary<string, long>());

    /// <summary>No snapshot needs them.</summary>
    public long Window => Math.Max(0, ByClass.Total);

    /// <summary>The parts of <see cref="Window"/>.</summary>
    internal ClassBytes ByClass { get; init; }

    internal HistoryProtection Protection { get; init; } = HistoryProtection.Off;

    /// <summary>The part of the window that gives way to any writer.</summary>
    internal long Reclaimable => Math.Max(
        0, ByClass[RetentionClass.Superseded] + ByClass[RetentionClass.Released] + Protection.Flooders.Sum(ScratchOf));

    public static HistoryBytes Count(IRowReader rows)
    {
        var all = Snapshot.ReadAll(rows);
        var (moments, protection) = (new SnapshotTable(all), HistoryProtection.Read(rows));
        var (window, named, alone) = (new Dictionary<RetentionClass, long>(), 0L, new long[all.Count]);
        using var cursor = rows.OpenCursor();
        for (var more = cursor.Seek(DeadSlice.KeyPrefix); more && DeadSlice.TryRead(cursor, out var dead); more = cursor.MoveNext())
        {
            var (first, end) = moments.FindNeeding(dead.Slice.Id, dead.Death);
            if (first < end) named += dead.Slice.Length;
            else CollectionsMarshal.GetValueRefOrAddDefault(window, protection.ClassOf(dead), out _) += dead.Slice.Length;
            if (end - first == 1) alone[first] += dead.Slice.Length;
        }

        return new HistoryBytes(named, all.Index().ToDictionary(one => one.Item.Name, one => alone[one.Index]))
        {
            ByClass = new ClassBytes(window.ToImmutableDictionary()),
            Protection = protection,
        };
    }

    /// <summary>The protected files that an author wrote and deleted again.</summary>
    internal long ScratchOf(ulong author) => RetentionClass.ScratchOf(author) is { IsScratch: true } own ? Math.Max(0, ByClass[own]) : 0;

    /// <summary>The part of the window that gives way only to this author.</summary>
    internal long OwnOf(ulong author) => Protection.Flooders.Contains(author) ? 0 : ScratchOf(author);

    /// <summary>The part of the window that does not give way to this author.</summary>
    internal long ProtectedFrom(ulong author) => Math.Max(0, Window - Reclaimable - OwnOf(author));

    /// <summary>These sums after the changes between two tallies.</summary>
    internal HistoryBytes Follow(in ReleasedBytes then, in ReleasedBytes now) =>
        then == now ? this : this with { ByClass = ByClass.Plus(now.Window).Minus(then.Window), Named = Named + now.Named - then.Named };
}
