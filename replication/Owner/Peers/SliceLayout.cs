using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using Gateway.Replication.Quorum;
using Gateway.Replication.Slices;

namespace Gateway.Replication.Owner.Peers;

/// <summary>
/// The one place that knows which nodes store a slice: every slice is on all data members (quorum-protocol.md §4.2). Code that writes,
/// reads, repairs or deletes a slice asks <see cref="NodesOf"/> and does not assume this rule.
/// </summary>
/// <remarks>Immutable. A change of the members creates a new layout.</remarks>
internal sealed class SliceLayout
{
    private readonly SlicePlacement _placement;
    private readonly SliceNodes _all;

    /// <param name="peers">The linked nodes. Witnesses, and nodes that the record does not name, store nothing.</param>
    public SliceLayout(VolumeRecord record, IEnumerable<NodePeer> peers)
    {
        _placement = new SlicePlacement(record);
        _all = new SliceNodes([.. peers.Where(peer => _placement.Nodes.Contains(peer.Node))], _placement);
    }

    /// <summary>All nodes that store any slices. For work that is done per node, not per slice.</summary>
    public ImmutableArray<NodePeer> DataNodes => _all.Peers;

    /// <summary>The nodes that the next slice would be written to. They determine the free space.</summary>
    public SliceNodes ForNewSlices => _all;

    /// <summary>True when a slice of file content would be spilled now, because too few of its nodes respond.</summary>
    public bool WouldSpill => ForNewSlices.HasWitness && !ForNewSlices.IsDurable(IsResponsive);

    /// <summary>Does not allocate.</summary>
    [SuppressMessage("Style", "IDE0060", Justification = "Callers must not know that all slices have the same nodes.")]
    public SliceNodes NodesOf(SliceId slice) => _all;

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
