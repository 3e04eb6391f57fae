using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>Collects the slices of which a verification finds too few intact copies or pieces. One caller at a time.</summary>
internal sealed class UnreadableSlices(VolumePeers peers, IVolumeStore store)
{
    /// <summary>Further ones are not remembered.</summary>
    private const int CountMax = 1 << 20;

    private readonly HashSet<SliceId> _found = [];

    public IReadOnlySet<SliceId> Found => _found;

    /// <summary>Those of an earlier run.</summary>
    public void Add(IEnumerable<SliceId> found) => _found.UnionWith(found);

    /// <summary>Notes a slice, unless it is spilled, or was deleted or moved since these nodes were asked.</summary>
    public void Note(SliceNodes asked, SliceRef slice)
    {
        var (before, now) = (asked.Tray?.Shards ?? [], peers.Layout.NodesOf(slice.Id).Tray?.Shards ?? []);
        if (_found.Count == CountMax || !before.SequenceEqual(now)) return;

        using var rows = store.OpenSnapshot();
        if (SystemRows.TryFindLiveSlice(rows, slice.Id, out _) && !SpilledRows.AreIntact(rows, slice)) _found.Add(slice.Id);
    }
}
