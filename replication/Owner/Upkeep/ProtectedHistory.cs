using Gateway.Replication.Store;
using Gateway.Replication.Store.History;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>What the history holds back from the writers, as it was counted last.</summary>
/// <param name="OldValueBytes">The old values of rows. They hold the small writes, and cannot be given up one by one.</param>
internal sealed record ProtectedHistory(HistoryBytes Content, long OldValueBytes)
{
    public static ProtectedHistory None { get; } = new(HistoryBytes.None, 0);

    public long BytesFor(ulong author) => Content.ProtectedFrom(author) + OldValueBytes;

    /// <summary>The most that an author must leave free. Without a protected history, a volume can be filled like any disk.</summary>
    public long ReserveFor(ulong author, StoreSpace space) => Math.Min(space.LowBytes / 2, BytesFor(author));
}
