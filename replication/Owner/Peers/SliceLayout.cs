using System.Collections.Immutable;
using Gateway.Replication.Quorum;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Trays;

namespace Gateway.Replication.Owner.Peers;

/// <summary>
/// The one place that knows which nodes store a slice: those that the row of its tray names (layout.md), and without a row all data
/// members (quorum-protocol.md §4.2). Code that writes, reads, repairs or deletes a slice asks <see cref="NodesOf"/>.
/// </summary>
/// <remarks>Any thread. A change of the record or of the links creates a new instance.</remarks>
internal sealed class SliceLayout
{
    private readonly VolumeRecord _record;
    private readonly SlicePlacement _placement;
    private readonly SliceNodes _all;
    private readonly TrayCache? _trays;

    /// <param name="rows">The rows of the owner; null while only checkpoints are read.</param>
    /// <param name="peers">The linked nodes. Witnesses, and nodes that the record does not name, store nothing.</param>
    public SliceLayout(VolumeRecord record, IReadOnlyList<NodePeer> peers, IRowStore? rows = null)
    {
        (_record, _placement) = (record, new SlicePlacement(record));
        _all = new SliceNodes([.. peers.Where(peer => _placement.Nodes.Contains(peer.Node))], _placement);
        _trays = record.Layout is null || rows is null ? null : new TrayCache(record, rows, peers, _all);
    }

    /// <summary>The data members. For work that is done per node, not per slice.</summary>
    public ImmutableArray<NodePeer> DataNodes => _all.Peers;

    /// <summary>The nodes of new slices, unless the volume has trays. They determine the free space.</summary>
    public SliceNodes ForNewSlices => _all;

    /// <summary>True when a slice of file content would be spilled now, because too few of its nodes respond.</summary>
    public bool WouldSpill => ForNewSlices.HasWitness && !ForNewSlices.IsDurable(IsResponsive);

    /// <summary>Does not allocate for a tray that was used recently.</summary>
    public SliceNodes NodesOf(SliceId slice) =>
        _trays?.NodesOf(TrayId.Of(slice)) ?? (_record.BeganOnMembers(TrayId.Of(slice)) ? _all : SliceNodes.None);

    /// <inheritdoc cref="TrayCache.Forget"/>
    public void Forget(TrayId tray) => _trays?.Forget(tray);

    /// <summary>Splits a batch into groups that have the same nodes. Each group keeps the order of the batch.</summary>
    public IEnumerable<(SliceNodes Nodes, SliceId[] Slices)> Group(SliceId[] slices) =>
        slices.GroupBy(NodesOf, (nodes, group) => (nodes, group.ToArray()));

    /// <inheritdoc cref="Group(SliceId[])"/>
    public IEnumerable<(SliceNodes Nodes, SliceRef[] Slices)> Group(SliceRef[] slices) =>
        slices.GroupBy(slice => NodesOf(slice.Id), (nodes, group) => (nodes, group.ToArray()));

    /// <summary>True when every slice is durable on the new members alone, or when the members are not changing.</summary>
    /// <param name="isCaughtUp">Whether a node has all slices that it should have.</param>
    public bool IsEvacuated(Predicate<string> isCaughtUp) => _placement.IsOnNewMembers(isCaughtUp);

    private bool IsResponsive(string node)
    {
        foreach (var peer in DataNodes)
        {
            if (peer.Node == node) return peer.IsUp && !peer.IsOverdue;
        }

        return false;
    }
}
