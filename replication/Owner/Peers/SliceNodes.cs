using System.Collections.Immutable;
using Gateway.Replication.Quorum;
using Gateway.Replication.Slices;
using Gateway.Replication.Trays;

namespace Gateway.Replication.Owner.Peers;

/// <summary>
/// The nodes that store a slice, and how many of them make it durable. Immutable. Slices with the same nodes share one instance.
/// </summary>
internal sealed class SliceNodes
{
    private readonly ImmutableArray<NodePeer> _peers;
    private readonly SlicePlacement? _placement;

    /// <summary>One for each peer; default for slices on the data members.</summary>
    private readonly ImmutableArray<Shard> _shards;

    /// <summary>For slices that are on all data members.</summary>
    public SliceNodes(ImmutableArray<NodePeer> peers, SlicePlacement placement) => (_peers, _placement) = (peers, placement);

    /// <summary>For the slices of a tray that has a row.</summary>
    /// <param name="find">Null for a node without a link.</param>
    public SliceNodes(Tray tray, Func<string, NodePeer?> find)
    {
        Tray = tray;
        _shards = tray.Shards.RemoveAll(shard => find(shard.Node) is null);
        _peers = [.. _shards.Select(shard => find(shard.Node)!)];
    }

    private SliceNodes() => _peers = [];

    /// <summary>For slices whose nodes are unknown.</summary>
    public static SliceNodes None { get; } = new();

    /// <summary>Null for slices on the data members.</summary>
    public Tray? Tray { get; }

    /// <summary>The rule for the copies with which a tray begins.</summary>
    public Func<IEnumerable<string>, bool>? AreEnough { get; init; }

    /// <summary>k; 1 for copies.</summary>
    public int DataColumns => Tray?.Shards[0].DataColumns ?? 1;

    /// <summary>False when some of the nodes are not among the <see cref="Peers"/>.</summary>
    public bool IsComplete => _placement is not null || _peers.Length == Tray?.Shards.Length;

    /// <summary>Each node once, whether it is reachable or not.</summary>
    public ImmutableArray<NodePeer> Peers => _peers;

    /// <summary>True when the journal can have a majority while too few of these nodes respond. Slices are then spilled.</summary>
    public bool HasWitness => _placement?.HasWitness ?? false;

    public bool Contains(NodePeer peer) => _peers.Contains(peer);

    /// <summary>What one of the nodes stores.</summary>
    public Shard ShardOf(NodePeer peer) => _shards.IsDefault ? Shard.FirstCopy(peer.Node) : _shards[_peers.IndexOf(peer)];

    /// <summary>The node that has a piece; null if it has no link.</summary>
    public NodePeer? PeerOf(int column)
    {
        for (var at = 0; at < _peers.Length; at++)
        {
            if (_shards[at].Column == column) return _peers[at];
        }

        return null;
    }

    /// <summary>True when the nodes that have the property are enough: W of the members, and during a change W of the new ones.</summary>
    public bool IsDurable(Predicate<string> holds) =>
        _placement?.IsDurable(holds) ?? AreEnough?.Invoke(_peers.Select(peer => peer.Node).Where(holds.Invoke)) ?? false;

    /// <summary>The nodes in the order in which a read tries them. It depends on the slice, which spreads reads over all nodes.</summary>
    public NodePeer PeerAt(SliceId slice, int at) =>
        _peers[(int)((slice.Sequence % (uint)_peers.Length + (uint)at) % (uint)_peers.Length)];

    /// <summary>
    /// The one node of this process that keeps the slice in the page cache, which they share, and serves its reads. Null if none is up.
    /// Nodes elsewhere always keep it: they have their own memory, and their machine may take over.
    /// </summary>
    public NodePeer? Keeper(SliceId slice)
    {
        for (var at = 0; at < _peers.Length; at++)
        {
            if (PeerAt(slice, at) is { IsLocal: true } peer) return peer;
        }

        return null;
    }
}
