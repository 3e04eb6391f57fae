using System.Threading.Channels;
using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Replicas;
using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>Heals one node. Each node has its own loop, so a slow node does not delay the others.</summary>
/// <remarks>
/// One loop that copies one slice at a time. <see cref="Wake"/> and <see cref="Compare"/> may be called from any thread.
/// </remarks>
internal sealed class NodeHeal(
    NodePeer peer,
    Inventory inventory,
    SliceCopying copying,
    OwedSlices owed,
    Action changed,
    TimeProvider time,
    ILogger logger)
{
    private const int BatchMax = 64;

    private static readonly TimeSpan Gather = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(5);

    /// <summary>A node that keeps strays is compared again, ever more rarely. Each comparison lists all its slices.</summary>
    private static readonly TimeSpan StrayPauseMax = TimeSpan.FromMinutes(10);

    private readonly Channel<bool> _wake = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    private TimeSpan _strayPause = PauseMin;
    private bool _compare;
    private int _passed;
    private long _copied;
    private long _begun;
    private long _ended;
    private long _doubts;
    private long _checkedDoubts = -1;

    /// <inheritdoc cref="Heal.ComparisonsOf"/>
    public (long Begun, long Ended) Comparisons => (Interlocked.Read(ref _begun), Interlocked.Read(ref _ended));

    /// <summary>A comparison that began after the last call of <see cref="Compare"/> has ended.</summary>
    public bool IsChecked => Interlocked.Read(ref _checkedDoubts) == Interlocked.Read(ref _doubts);

    public void Wake() => _wake.Writer.TryWrite(true);

    /// <summary>
    /// Compares the node's inventory, because it may lack any slice: it came back, or its ledger became too long.
    /// </summary>
    public void Compare()
    {
        Interlocked.Increment(ref _doubts);
        Schedule();
    }

    public async Task RunAsync(CancellationToken cancellation)
    {
        var pause = PauseMin;
        await using var again = time.CreateTimer(_ => Schedule(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        while (!cancellation.IsCancellationRequested)
        {
            var before = _copied;
            var left = peer.IsUp && await ServeAsync(again, cancellation);
            changed();

            // If something is left, try again, with longer pauses while there is no progress. Otherwise wait for a call of
            // Wake.
            pause = left && _copied == before ? pause * 2 : PauseMin;
            if (pause > PauseMax) pause = PauseMax;
            if (left) await Task.Delay(pause, time, cancellation);
            else await _wake.Reader.ReadAsync(cancellation);
            await Task.Delay(Gather, time, cancellation);
        }
    }

    private void Schedule()
    {
        Volatile.Write(ref _compare, true);
        Wake();
    }

    // Returns true while the node still lacks something.
    private async Task<bool> ServeAsync(ITimer again, CancellationToken cancellation)
    {
        if (Volatile.Read(ref _compare) || owed.TakeOverflow(peer)) await CompareAsync(again, cancellation);

        var batch = owed.Peek(peer, BatchMax, _passed);
        if (batch.Count == 0) return Volatile.Read(ref _compare);

        var before = owed.CountOf(peer);
        foreach (var one in batch)
        {
            if (!await copying.CopyAsync(peer, one, cancellation)) return true;
            if (!owed.Owes(peer, one.Slice.Id)) _copied++;
        }

        var after = owed.CountOf(peer);
        if (after == 0) Log.Healed(logger, peer.Node, copying.Slices);
        else Wake();

        // Slices without any good copy stay in the ledger. The next batch starts after them.
        _passed = after >= before ? _passed + batch.Count : 0;
        return after >= before;
    }

    private async Task CompareAsync(ITimer again, CancellationToken cancellation)
    {
        Interlocked.Exchange(ref _compare, false);
        var (number, doubts, keepsStrays) = (Interlocked.Increment(ref _begun), Interlocked.Read(ref _doubts), false);
        if (await inventory.CompareAsync(peer, () => keepsStrays = true, cancellation))
        {
            Interlocked.Exchange(ref _checkedDoubts, doubts);
            Interlocked.Exchange(ref _ended, number);
        }
        else
        {
            Volatile.Write(ref _compare, true);
        }

        if (keepsStrays) again.Change(_strayPause, Timeout.InfiniteTimeSpan);
        _strayPause = !keepsStrays ? PauseMin : _strayPause * 2 < StrayPauseMax ? _strayPause * 2 : StrayPauseMax;
    }
}
