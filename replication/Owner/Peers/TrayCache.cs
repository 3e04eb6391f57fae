using System.Collections.Concurrent;
using Gateway.Replication.Quorum;
using Gateway.Replication.Rows;
using Gateway.Replication.Trays;

namespace Gateway.Replication.Owner.Peers;

/// <summary>The nodes of the trays that were used last. The rows are the source, so a takeover loads nothing.</summary>
/// <remarks>Any thread.</remarks>
/// <param name="members">For trays that began on the data members and have no row.</param>
internal sealed class TrayCache(VolumeRecord record, IRowStore rows, IEnumerable<NodePeer> peers, SliceNodes members)
{
    private const int TraysMax = 32768;

    private readonly Dictionary<string, NodePeer> _peers = peers.ToDictionary(peer => peer.Node);
    private readonly ConcurrentDictionary<TrayId, SliceNodes> _known = new();
    private readonly Lock _gate = new();
    private long _changes;
    private int _added;

    public SliceNodes NodesOf(TrayId tray) => _known.TryGetValue(tray, out var nodes) ? nodes : Load(tray);

    /// <summary>To be called when a change of the tray's row is committed.</summary>
    public void Forget(TrayId tray)
    {
        lock (_gate)
        {
            _changes++;
            _known.TryRemove(tray, out _);
        }
    }

    private SliceNodes Load(TrayId id)
    {
        var changes = Interlocked.Read(ref _changes);
        SliceNodes nodes;
        try
        {
            using var snapshot = rows.OpenSnapshot();
            nodes = TrayRows.Find(snapshot, id) is { } tray ? new SliceNodes(tray, _peers.GetValueOrDefault)
                : record.BeganOnMembers(id) ? members
                : SliceNodes.None;
        }
        catch (ObjectDisposedException)
        {
            // The volume is no longer owned, and this read began before.
            return SliceNodes.None;
        }

        lock (_gate)
        {
            // The snapshot may be older than a change that was reported meanwhile.
            if (changes != _changes) return nodes;

            if (++_added % TraysMax == 0) _known.Clear();
            _added %= TraysMax;
            return _known.GetOrAdd(id, nodes);
        }
    }
}
