using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Slices;
using Gateway.Replication.Trays;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Owner.Replicas;

/// <summary>
/// Tells the nodes which slices they may delete. It does so some time after the last reference was removed, because a reader of
/// an older snapshot may still need the slice. A node that cannot be reached keeps the slices until its inventory is compared.
/// </summary>
/// <remarks>
/// Any thread may add slices. One loop calls <see cref="SendDueAsync"/>. When too many slices wait, further ones are not added,
/// and the nodes keep them until their inventories are compared.
/// </remarks>
internal sealed class SliceDiscards(
    VolumeEpoch volume, VolumePeers peers, ReplicationOptions options, TimeProvider time)
{
    private const int WaitingMax = 1 << 20;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly Queue<(long At, SliceId Slice)> _waiting = new();

    /// <summary>Called with a node that is up and may have missed a discard. Must not block.</summary>
    public Action<NodePeer>? Missed { get; set; }

    public void Note(ReadOnlySpan<SliceId> slices)
    {
        var now = time.GetTimestamp();
        lock (_gate)
        {
            foreach (var slice in slices)
            {
                if (_waiting.Count < WaitingMax) _waiting.Enqueue((now, slice));
            }
        }
    }

    public async Task SendDueAsync(CancellationToken cancellation)
    {
        while (TakeDue() is { Length: > 0 } due)
        {
            // A node that hangs must not delay later discards for long. Its inventory is compared when it comes back.
            using var timeout = new CancellationTokenSource(Timeout, time);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellation);
            var stored = peers.Layout.Group(due).SelectMany(group => ShardsOf(group.Nodes), (group, shard) => (shard, group.Slices))
                .GroupBy(part => part.shard.Node, part => Array.ConvertAll(part.Slices, part.shard.Stored));
            await Task.WhenAll(stored.Select(node => SendAsync(node.Key, node.SelectMany(ids => ids), either.Token)));
        }
    }

    private static IEnumerable<Shard> ShardsOf(SliceNodes nodes) => nodes.Tray?.AllShards ?? nodes.Peers.Select(nodes.ShardOf);

    private async Task SendAsync(string node, IEnumerable<SliceId> stored, CancellationToken cancellation)
    {
        if (peers.Find(node) is not { } peer) return;

        foreach (var ids in stored.Chunk(FrameLimits.SliceIdsMax))
        {
            if (!await peer.DiscardAsync(volume, ids, cancellation) && peer.IsUp) Missed?.Invoke(peer);
        }
    }

    private SliceId[] TakeDue()
    {
        var due = new List<SliceId>();
        lock (_gate)
        {
            while (due.Count < FrameLimits.SliceIdsMax && _waiting.TryPeek(out var next)
                && time.GetElapsedTime(next.At) >= options.DiscardDelay)
            {
                due.Add(_waiting.Dequeue().Slice);
            }
        }

        return [.. due];
    }
}
