using System.Threading.Channels;
using Gateway.Replication.Owner.Peers;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>Frees the orphans of one node when asked to. It has its own loop, because a full node needs that to be healed.</summary>
internal sealed class OrphanSweep(NodePeer peer, Orphans orphans, TimeProvider time)
{
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(500);

    /// <summary>A node that keeps strays is swept again, ever more rarely. Each sweep lists all its slices.</summary>
    private static readonly TimeSpan PauseMax = TimeSpan.FromMinutes(10);

    private readonly Channel<bool> _due = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    /// <summary>Any thread.</summary>
    public void Schedule() => _due.Writer.TryWrite(true);

    public async Task RunAsync(CancellationToken cancellation)
    {
        var pause = PauseMin;
        await using var again = time.CreateTimer(_ => Schedule(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        while (await _due.Reader.ReadAsync(cancellation))
        {
            // A node that comes back is compared, and then swept.
            var isDone = await orphans.FreeAsync(peer, cancellation) || !peer.IsUp;
            again.Change(isDone ? Timeout.InfiniteTimeSpan : pause, Timeout.InfiniteTimeSpan);
            pause = isDone ? PauseMin : pause * 2 < PauseMax ? pause * 2 : PauseMax;
        }
    }
}
