using System.Collections.Concurrent;
using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Recovery;
using Gateway.Replication.Owner.Replicas;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>The background work of a served volume: heal, scrub, housekeeping.</summary>
internal sealed class VolumeWork : IAsyncDisposable
{
    private const int NodesAtOnce = 12;

    private static readonly TimeSpan NodeStagger = TimeSpan.FromMilliseconds(50);

    private readonly VolumePeers _peers;
    private readonly Housekeeping _housekeeping;
    private readonly RecoveredVolume _recovered;
    private readonly IVolumeStore _store;
    private readonly IRestoredContent? _restored;
    private readonly SpillDrain _drain;
    private readonly string _volume;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly CancellationTokenSource _closing = new();
    private readonly TaskCompletionSource _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentDictionary<NodePeer, NodeWork> _nodes = new();
    private Task _running = Task.CompletedTask;
    private bool _disposed;

    public VolumeWork(
        RecoveredVolume recovered,
        VolumePeers peers,
        IVolumeStore store,
        Housekeeping housekeeping,
        ReplicationOptions options,
        TimeProvider time,
        ILogger logger)
    {
        _restored = options.Restored;
        (_peers, _housekeeping, _volume, _time, _logger) = (peers, housekeeping, options.Volume, time, logger);
        (_recovered, _store) = (recovered, store);
        Heal = new Heal(recovered, peers, options, time, logger);
        Scrub = new Scrub(recovered.Identity, peers, store, Owed, Heal.Traffic, options, time, logger);
        var readBack = new SliceReadBack(
            recovered.Identity, peers, Owed, new RateLimit(options.HealBytesPerSecond, time));
        _drain = new SpillDrain(recovered, readBack, time, logger);
    }

    public SliceClient Slices => _recovered.Slices;

    public OwedSlices Owed => _recovered.Owed;

    public Heal Heal { get; }

    public Scrub Scrub { get; }

    /// <summary>Completes when part of the work has failed. The volume then stops.</summary>
    public Task Failed => _failed.Task;

    /// <param name="change">Changes the members of the volume; runs until cancelled.</param>
    /// <param name="history">Keeps the history; runs until cancelled.</param>
    /// <param name="trays">Moves the trays; runs until cancelled.</param>
    public void Start(Func<CancellationToken, Task> change, Func<CancellationToken, Task> history, Func<CancellationToken, Task> trays)
    {
        Slices.MissedDiscard = Sweep;
        Slices.Fetch.Lost = _recovered.Store.NoteLost;

        // Comparing the inventories of a hundred nodes at once would keep the gateway from its waiting clients for a second.
        foreach (var (at, peer) in _peers.Holders.Index()) Serve(peer, at < NodesAtOnce ? TimeSpan.Zero : at * NodeStagger);
        _running = Task.WhenAll(
            GuardAsync(Heal.RecordAsync, _closing.Token),
            GuardAsync(_housekeeping.RunAsync, _closing.Token),
            GuardAsync(_drain.RunAsync, _closing.Token),
            GuardAsync(change, _closing.Token),
            GuardAsync(history, _closing.Token),
            GuardAsync(trays, _closing.Token));
    }

    /// <summary>
    /// Starts to heal and scrub a node. Healing begins with a comparison of the node's inventory. A witness is only scrubbed,
    /// because it has nothing but the journal.
    /// </summary>
    /// <param name="delay">Before both begin.</param>
    public void Serve(NodePeer peer, TimeSpan delay = default)
    {
        peer.CameBack = NodeCameBack;
        if (!peer.IsWitness) Heal.Compare(peer);
        if (_nodes.ContainsKey(peer)) return;

        var leaving = CancellationTokenSource.CreateLinkedTokenSource(_closing.Token);
        var healing = peer.IsWitness ? Task.CompletedTask
            : Task.WhenAll(StartAsync(Heal.RunAsync), StartAsync((_, cancellation) => Heal.SweepOf(peer).RunAsync(cancellation)));
        _nodes[peer] = new NodeWork(leaving, Task.WhenAll(healing, StartAsync(Scrub.RunAsync)));

        Task StartAsync(Func<NodePeer, CancellationToken, Task> work) => GuardAsync(
            async cancellation =>
            {
                await Task.Delay(delay, _time, cancellation);
                await work(peer, cancellation);
            },
            leaving.Token);
    }

    /// <summary>Ends the work for a node that is no longer a member.</summary>
    public async Task ForgetAsync(NodePeer peer)
    {
        if (_nodes.TryRemove(peer, out var work)) await work.DisposeAsync();
        Heal.Forget(peer);
    }

    public void NodeCameBack(NodePeer peer)
    {
        if (_nodes.ContainsKey(peer) && !peer.IsWitness) Heal.Compare(peer);
    }

    public void NodeCameBack(string node)
    {
        if (_peers.Find(node) is { } peer) NodeCameBack(peer);
    }

    public async Task ScrubAllAsync(CancellationToken cancellation)
    {
        foreach (var peer in _peers.Holders) await Scrub.RoundAsync(peer, cancellation);
    }

    public Task<VerifyResult> VerifyAsync(
        IEnumerable<SliceRef>? only, RowSelection? rows, ulong commitIndex, VerifyProgress progress, CancellationToken cancellation) =>
        new Verify(_recovered.Identity, _peers, _recovered.Owed, _store, _restored, _time)
            .RunAsync(only, rows, commitIndex, progress, cancellation);

    public async ValueTask DisposeAsync()
    {
        if (_disposed) return;
        _disposed = true;
        await _closing.CancelAsync();
        await _running;
        foreach (var work in _nodes.Values) await work.DisposeAsync();
        _closing.Dispose();
    }

    private void Sweep(NodePeer peer)
    {
        if (_nodes.ContainsKey(peer)) Heal.SweepOf(peer).Schedule();
    }

    private async Task GuardAsync(Func<CancellationToken, Task> work, CancellationToken cancellation)
    {
        try
        {
            await Task.Yield();
            await work(cancellation);
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            // The volume stops, or the node has left.
        }
        catch (LmdbException failure) when (failure.IsDamage)
        {
            // The rows have reported it.
            _failed.TrySetResult();
        }
#pragma warning disable CA1031 // Any failure ends the background work, and the volume stops.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            Log.BackgroundFailed(_logger, _volume, failure);
            _failed.TrySetResult();
        }
    }

    private sealed record NodeWork(CancellationTokenSource Leaving, Task Running) : IAsyncDisposable
    {
        public async ValueTask DisposeAsync()
        {
            await Leaving.CancelAsync();
            await Running;
            Leaving.Dispose();
        }
    }
}
