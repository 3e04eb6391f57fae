using System.Collections.Concurrent;
using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Store;
using Gateway.Replication.Trays;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Owner.Replicas;

/// <summary>Turns the reports of the storage nodes into a <see cref="NodeMap"/>, and into the free space of the volume.</summary>
/// <remarks>Any thread.</remarks>
internal sealed class StorageSurvey(VolumePeers peers, OwedSlices owed, ReplicationOptions options, TimeProvider time)
{
    private readonly ConcurrentDictionary<string, long> _awaySince = new();

    /// <summary>Nodes that have refused a slice, with the report that was the latest then.</summary>
    private readonly ConcurrentDictionary<NodePeer, NodeCondition?> _refused = new();
    private double _diskPerByte;

    /// <inheritdoc cref="VolumeSpace.ReservedBytes"/>
    public Func<long> CheckpointBytes { get; set; } = () => 0;

    /// <summary>Bytes on the nodes for each byte of content, as last counted; 0 if unknown.</summary>
    public double DiskPerByte
    {
        get => Volatile.Read(ref _diskPerByte);
        set => Volatile.Write(ref _diskPerByte, value);
    }

    /// <summary>The node counts as full until its next report.</summary>
    public void NoteFull(NodePeer peer) => _refused[peer] = peer.Condition;

    public NodeMap Read(VolumeLayout layout)
    {
        var linked = peers.All.ToDictionary(peer => peer.Node);
        var demands = layout.Nodes.Select(node => linked.GetValueOrDefault(node.Name)).Where(peer => peer?.FreeSpace is not null)
            .ToDictionary(peer => peer!.Node, peer => DemandOf(peer!));
        var map = new NodeMap(Tiers.Assign([.. layout.Nodes.Select(node => FactsOf(node, linked.GetValueOrDefault(node.Name), demands))]));
        foreach (var node in _awaySince.Keys.Where(node => layout.Find(node) is null)) _awaySince.TryRemove(node, out _);

        // If more are away than the protection covers, the cause is probably the network, and a rebuild would only fill the others.
        return CountAway(map) > layout.Protection.Spares
            ? map
            : new NodeMap([.. map.Nodes.Select(node => IsLongAway(node) ? node with { Presence = Presence.Gone } : node)]);
    }

    /// <summary>The failure domains with a node that is down and not known to be lost.</summary>
    public static int CountAway(NodeMap map) =>
        map.Nodes.Where(node => node.Presence == Presence.Down).DistinctBy(node => map.DomainOf(node.Name)).Count();

    /// <summary>Null while too few nodes have reported. Also sets <see cref="NodePeer.AvailableBytes"/> of each node.</summary>
    public ContentSpace? FindSpace(VolumeLayout layout)
    {
        var map = Read(layout);
        foreach (var peer in peers) peer.AvailableBytes = map[peer.Node].FreeBytes + map[peer.Node].HeadroomBytes;

        // A node that is down gets its copies later, so it counts with its last report. Without one, nothing is known of it.
        var known = map.With([.. map.Nodes.Where(node => peers.Find(node.Name)?.FreeSpace is not null)]);
        var needed = TrayOpening.CopiesNeeded(peers.Record, layout.Protection);
        if (known.Nodes.Count < needed) return null;

        var copies = layout.Protection.AsCopies.Width;
        var diskPerByte = DiskPerByte is > 0 and var counted ? counted : copies;
        var used = (long)(map.Nodes.Sum(node => node.UsedBytes) / diskPerByte);
        var fits = known.Fits(layout.Protection);
        return new ContentSpace(used + fits, fits > 0 ? fits : -known.FindLacking(layout.Protection, used))
        {
            IsPartial = map.Nodes.Any(node => node.Node.State != StorageState.Lost && !node.Answers),
            LimitBytes = FindLimit(known, needed),
            FreedPerByte = Math.Min(1, diskPerByte / copies),
        };
    }

    // Until a node is back, the copies that a write waits for must fit on the others. If those are too few, writes wait and do not fail.
    private static long FindLimit(NodeMap map, int copies)
    {
        var staying = map.Nodes.Where(node => node.Stays).ToList();
        var answering = staying.FindAll(node => node.Answers);
        return answering.Count == staying.Count || answering.Count < copies
            ? long.MaxValue
            : new NodeMap(answering).Fits(Protection.Copies(copies));
    }

    private bool IsLongAway(NodeFacts node) =>
        node.Presence == Presence.Down && _awaySince.TryGetValue(node.Name, out var since)
        && time.GetElapsedTime(since) >= options.RebuildAfter;

    private NodeDemand DemandOf(NodePeer peer)
    {
        var condition = peer.Condition;
        if (_refused.TryGetValue(peer, out var report) && !ReferenceEquals(report, condition)) _refused.TryRemove(peer, out _);
        return new NodeDemand(peer.Node, peer.FreeSpace!, 1)
        {
            OwedBytes = owed.BytesOf(peer) / Math.Max(1, peers.Record.Layout?.Protection.DataColumns ?? 1),
            IsFull = condition is { Full: true } || _refused.ContainsKey(peer),
        };
    }

    private NodeFacts FactsOf(StorageNode node, NodePeer? peer, Dictionary<string, NodeDemand> demands)
    {
        var presence = PresenceOf(node, peer);
        if (presence == Presence.Down) _awaySince.TryAdd(node.Name, time.GetTimestamp());
        else _awaySince.TryRemove(node.Name, out _);
        if (peer is null || !demands.TryGetValue(node.Name, out var demand)) return new NodeFacts(node, presence);

        // Checkpoints go to the members only, and the journal cannot be trimmed without them.
        var reserved = peer.IsLearner ? 0 : CheckpointBytes();
        var share = demand.ShareOf(demands.Values);
        return new NodeFacts(node with { Kind = peer.DiskKind ?? node.Kind }, presence)
        {
            FreeBytes = Math.Max(0, share - reserved),
            LackingBytes = Math.Max(0, -share),
            UsedBytes = peer.Condition?.SliceBytes ?? 0,
            TotalBytes = (peer.Condition?.TotalBytes ?? 0) / demands.Values.Count(demand.IsBeside),
            OwedBytes = demand.OwedBytes,
            HasOldJournal = peers.IsOfOldEra(peer),
            Disk = demand.FreeSpace.FileSystem,
        };
    }

    private static Presence PresenceOf(StorageNode node, NodePeer? peer)
    {
        if (node.State == StorageState.Lost || peer?.Condition is { Outcome: NodeOutcome.Failed }) return Presence.Gone;
        if (peer is not { IsUp: true, Condition: { Outcome: NodeOutcome.Ok } condition }) return Presence.Down;

        return peer.IsOverdue || condition.Stalled ? Presence.Slow : Presence.Up;
    }
}
