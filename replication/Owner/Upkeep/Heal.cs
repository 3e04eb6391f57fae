using System.Collections.Concurrent;
using System.Threading.Channels;
using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Recovery;
using Gateway.Replication.Owner.Replicas;
using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>
/// Copies to each node the slices that it lacks, and nothing else. It finds them in the ledger of owed slices, and by comparing
/// inventories whenever a node comes back. It starts by itself, at a rate that all nodes share, and slows down while clients
/// are served.
/// </summary>
/// <remarks>One loop for each node, and one that records the ledger. <see cref="Compare"/> may be called from any thread.</remarks>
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
        var rows = new OwedRows(peers, store, _owed);
        Served = () => (long)recovered.Owner.CommitIndex - rows.Recorded + slices.WrittenBytes + slices.ReadBytes;
        _pace = new HealPace(options.HealBytesPerSecond, Served, time);
        Shards = new ShardInventory(recovered, new Strays(recovered, peers), options, time);
        _inventory = new Inventory(volume, peers, store, _owed, Shards);
        _copying = new SliceCopying(volume, peers, store, slices.Fetch, slices.Written, _owed, _pace);
        _rows = rows;
        _owed.Added = Added;
    }

    /// <summary>A number that changes when clients change or read something. Heal's own commits do not count.</summary>
    public Func<long> Served { get; }

    public ShardInventory Shards { get; }

    public HealPace Pace => _pace;

    public long HealedSlices => _copying.Slices;

    public long HealedBytes => _copying.Bytes;

    public long OrphansFreed => _inventory.OrphansFreed;

    /// <summary>Rate for all nodes together.</summary>
    public long BytesPerSecond
    {
        get => _pace.BytesPerSecond;
        set => _pace.BytesPerSecond = value;
    }

    /// <summary>
    /// Numbers of the last comparison of the node's inventory that was started, and of the last one that was completed.
    /// </summary>
    public (long Begun, long Ended) ComparisonsOf(NodePeer peer) => Of(peer).Comparisons;

    /// <summary>
    /// Compares the node's inventory, because it may lack any slice: it came back, or its ledger became too long.
    /// </summary>
    public void Compare(NodePeer peer) => Of(peer).Compare();

    /// <inheritdoc cref="NodeHeal.IsChecked"/>
    public bool IsChecked(NodePeer peer) => _nodes.TryGetValue(peer, out var heal) && heal.IsChecked;

    /// <summary>Heals one node until cancelled.</summary>
    public Task RunAsync(NodePeer peer, CancellationToken cancellation) => Of(peer).RunAsync(cancellation);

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
            peer, heal._inventory, heal._copying, heal._owed, heal.Changed, heal._time, heal._logger),
        this);

    private void Changed() => _changed.Writer.TryWrite(true);
}
