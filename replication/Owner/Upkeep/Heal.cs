using System.Collections.Concurrent;
using System.Threading.Channels;
using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Recovery;
using Gateway.Replication.Owner.Replicas;
using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>
/// Copies to each node the slices that it lacks, and nothing else. It finds them in the ledger of owed slices, and by comparing
/// inventories whenever a node comes back. It starts by itself, and slows down while clients are served.
/// </summary>
/// <remarks>Two loops for each node, and one that records the ledger. <see cref="Compare"/> may be called from any thread.</remarks>
internal sealed class Heal
{
    private static readonly TimeSpan Gather = TimeSpan.FromMilliseconds(100);

    private readonly Inventory _inventory;
    private readonly SliceCopying _copying;
    private readonly OwedRows _rows;
    private readonly OwedSlices _owed;
    private readonly ConcurrentDictionary<NodePeer, NodeHeal> _nodes = new();
    private readonly HealPace _pace;
    private readonly ILogger _logger;
    private readonly TimeProvider _time;
    private readonly Channel<bool> _changed = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    public Heal(RecoveredVolume recovered, VolumePeers peers, ReplicationOptions options, TimeProvider time, ILogger logger)
    {
        var (volume, store, slices) = (recovered.Identity, recovered.Store, recovered.Slices);
        (_owed, _time, _logger) = (recovered.Owed, time, logger);
        Traffic = new ClientTraffic(recovered);
        _rows = new OwedRows(peers, store, _owed, Traffic);
        _pace = new HealPace(options.HealBytesPerSecond, Traffic.Read, time);
        _inventory = new Inventory(recovered, peers);
        Orphans = new Orphans(recovered, peers, _inventory, _pace, options.DiscardDelay, time);
        _copying = new SliceCopying(volume, peers, store, slices.Fetch, slices.Written, _owed, _pace, time);
        _owed.Added = Added;
    }

    public ClientTraffic Traffic { get; }

    public Orphans Orphans { get; }

    public HealPace Pace => _pace;

    public long HealedSlices => _copying.Slices;

    public long HealedBytes => _copying.Bytes;

    /// <inheritdoc cref="Inventory.Compared"/>
    public long ComparedSlices => _inventory.Compared;

    /// <summary>
    /// Numbers of the last comparison of the node's inventory that was started, and of the last one that was completed.
    /// </summary>
    public (long Begun, long Ended) ComparisonsOf(NodePeer peer) => Of(peer).Comparisons;

    /// <summary>Compares the node's inventory from the beginning, because it may lack any slice.</summary>
    public void Compare(NodePeer peer) => Of(peer).Compare();

    /// <inheritdoc cref="NodeHeal.IsChecked"/>
    public bool IsChecked(NodePeer peer) => _nodes.TryGetValue(peer, out var heal) && heal.IsChecked;

    /// <summary>Heals one node until cancelled.</summary>
    public Task RunAsync(NodePeer peer, CancellationToken cancellation) => Of(peer).RunAsync(cancellation);

    public OrphanSweep SweepOf(NodePeer peer) => Of(peer).Sweep;

    /// <summary>Stops keeping track of a node that has left.</summary>
    public void Forget(NodePeer peer)
    {
        _nodes.TryRemove(peer, out _);
        _owed.Forget(peer);
    }

    /// <summary>Loads the rows that an earlier owner recorded, then records changes until cancelled.</summary>
    public async Task RecordAsync(CancellationToken cancellation)
    {
        _rows.Load();
        while (!cancellation.IsCancellationRequested)
        {
            await _rows.RecordAsync(cancellation);
            await _changed.Reader.ReadAsync(cancellation);
            await Task.Delay(Gather, _time, cancellation);
        }
    }

    private void Added(NodePeer peer)
    {
        Of(peer).Wake();
        Changed();
    }

    private NodeHeal Of(NodePeer peer) => _nodes.GetOrAdd(
        peer,
        static (peer, heal) => new NodeHeal(
            peer, heal._inventory, new OrphanSweep(peer, heal.Orphans, heal._time), heal._copying, heal._owed, heal._pace, heal.Changed,
            heal._time, heal._logger),
        this);

    private void Changed() => _changed.Writer.TryWrite(true);
}
