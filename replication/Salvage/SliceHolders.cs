using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Trays;

namespace Gateway.Replication.Salvage;

/// <summary>Tells whether an owner could read a slice from some copies: by their inventories, and the rows of the trays.</summary>
internal sealed class SliceHolders
{
    private readonly Dictionary<string, Predicate<SliceId>> _inventories = [];
    private readonly List<Predicate<SliceId>> _ofMembers = [];
    private readonly Dictionary<TrayId, Tray> _trays = [];

    public bool HasTrays => _trays.Count > 0;

    /// <param name="storage">Further copies. They count only for the trays that name their nodes.</param>
    public static async Task<SliceHolders> ListAsync(
        IReadOnlyList<ISurveyedCopy> members, IEnumerable<ISurveyedCopy> storage, CancellationToken cancellation)
    {
        var holders = new SliceHolders();
        foreach (var copy in members.Union(storage))
        {
            if (await copy.ListSlicesAsync(cancellation) is not { } has) continue;

            holders._inventories[copy.Head.Node] = has;
            if (members.Contains(copy)) holders._ofMembers.Add(has);
        }

        return holders;
    }

    /// <summary>Follows the rows of trays, and ignores all others.</summary>
    public void Note(RowBatchReader rows)
    {
        while (rows.MoveNext())
        {
            if (rows.Change == RowChange.OldValue || !TrayRows.TryReadKey(rows.Key, out var id)) continue;

            if (rows.Change == RowChange.Put) _trays[id] = TrayRows.Read(id, rows.Value);
            else _trays.Remove(id);
        }
    }

    public void ForgetTrays() => _trays.Clear();

    // As an owner reads: a shard counts only on the node that its row names.
    public bool Have(SliceId slice) => _trays.TryGetValue(TrayId.Of(slice), out var tray)
        ? tray.Shards.Count(shard => _inventories.GetValueOrDefault(shard.Node)?.Invoke(shard.Stored(slice)) == true)
            >= tray.Protection.DataColumns
        : _ofMembers.Exists(has => has(slice));
}
