using System.Threading.Channels;
using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Replicas;
using Gateway.Replication.Slices;
using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>Heals one node. Each node has its own loop, so a slow node does not delay the others.</summary>
/// <remarks>
/// The loop compares and copies by turns, so what is owed does not wait for a long comparison. <see cref="Wake"/> and
/// <see cref="Compare"/> may be called from any thread.
/// </remarks>
internal sealed class NodeHeal(
    NodePeer peer,
    Inventory inventory,
    OrphanSweep sweep,
    SliceCopying copying,
    OwedSlices owed,
    HealPace pace,
    Action changed,
    TimeProvider time,
    ILogger logger)
{
    private const int PagesPerTurn = 32;

    private static readonly TimeSpan Gather = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Postponement = TimeSpan.FromHours(1);

    private readonly Channel<bool> _wake = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    private readonly CopyWindow _window = new();
    private NodeComparison? _comparison;
    private SliceId _lastTried;
    private long? _postponedAt;
    private long _begun;
    private long _ended;
    private long _doubts;
    private long _begunDoubts;
    private long _checkedDoubts = -1;

    public OrphanSweep Sweep => sweep;

    /// <inheritdoc cref="Heal.ComparisonsOf"/>
    public (long Begun, long Ended) Comparisons => (Interlocked.Read(ref _begun), Interlocked.Read(ref _ended));

    /// <summary>A comparison that began after the last call of <see cref="Compare"/> has counted all that the node lacks.</summary>
    public bool IsChecked => Interlocked.Read(ref _checkedDoubts) == Interlocked.Read(ref _doubts);

    private bool HasNewDoubt => _begunDoubts != Interlocked.Read(ref _doubts);

    /// <summary>While the unreadable slices in the ledger stay there, another comparison would only postpone the same ones.</summary>
    private bool IsPostponing => _postponedAt is { } at && time.GetElapsedTime(at) < Postponement && owed.BytesOf(peer) > 0;

    public void Wake() => _wake.Writer.TryWrite(true);

    /// <inheritdoc cref="Heal.Compare"/>
    public void Compare()
    {
        Interlocked.Increment(ref _doubts);
        Wake();
    }

    public async Task RunAsync(CancellationToken cancellation)
    {
        var pause = PauseMin;
        while (!cancellation.IsCancellationRequested)
        {
            var hasAdvanced = peer.IsUp && await CompareAsync(cancellation) | await CopyAsync(cancellation);
            changed();
            var isLeft = peer.IsUp && (_comparison is not null || owed.CountOf(peer) > 0);
            pause = hasAdvanced || !isLeft ? PauseMin : pause * 2 < PauseMax ? pause * 2 : PauseMax;
            if (isLeft && hasAdvanced) continue;

            if (isLeft) await Task.Delay(pause, time, cancellation);
            else await _wake.Reader.ReadAsync(cancellation);
            await Task.Delay(Gather, time, cancellation);
        }
    }

    private async Task<bool> CopyAsync(CancellationToken cancellation)
    {
        (_lastTried, var hasAdvanced, var unread) = await copying.CopyAsync(peer, _lastTried, _window, cancellation);
        if (hasAdvanced && owed.CountOf(peer) == 0) Log.Healed(logger, peer.Node, copying.Slices);

        // Lost slices would fill the ledger, and keep the node from those behind them.
        if (_comparison is not { CanContinue: false } || !owed.Postpone(peer, unread)) return hasAdvanced;
        _postponedAt = time.GetTimestamp();
        return true;
    }

    // Returns true if it has compared anything.
    private async Task<bool> CompareAsync(CancellationToken cancellation)
    {
        if (HasNewDoubt || _comparison is null && owed.HasOverflowed(peer) && !IsPostponing) BeginComparison();
        if (_comparison is not { } comparison) return false;

        var (began, wasCounted, pages) = (time.GetTimestamp(), comparison.IsCounted, 0);
        while (pages < PagesPerTurn && comparison.CanContinue && await comparison.ContinueAsync(cancellation)) pages++;

        // The earlier pages may be those of another disk.
        if (HasNewDoubt) return true;

        if (comparison.IsCounted && !wasCounted)
        {
            Interlocked.Exchange(ref _checkedDoubts, _begunDoubts);
            sweep.Schedule();
        }

        if (comparison.HasEnded)
        {
            Interlocked.Exchange(ref _ended, _begun);
            _comparison = null;
        }

        if (pages == PagesPerTurn) await pace.RestAsync(began, cancellation);
        return pages > 0;
    }

    private void BeginComparison()
    {
        // Read the doubts first, so that each call of Compare leads to a comparison with a new number.
        _begunDoubts = Interlocked.Read(ref _doubts);
        Interlocked.Increment(ref _begun);
        owed.BeginComparison(peer);
        _comparison = new NodeComparison(peer, inventory, owed);
    }
}
